package baton.dist.console;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import org.slf4j.LoggerFactory;

/**
 * What is logged, and where: found by Logback as a service. A file of its own kind would be asked
 * for first, if {@code logback.configurationFile} names one; to read one each time would make a
 * fifth of a short command's time.
 */
public final class LogSetup extends ContextAwareBase implements Configurator {
  private static final String BATON = "baton";
  private static final int SLURM_INFO = 3;
  private static final int SLURM_DEBUG = 5;
  private static final String PATTERN =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSS} %-5level [%thread] %logger{20}: %msg%n";

  @Override
  public ExecutionStatus configure(LoggerContext loggers) {
    if (System.getProperty("logback.configurationFile") != null) {
      return ExecutionStatus.INVOKE_NEXT_IF_ANY;
    }
    PatternLayoutEncoder encoder;
    if (Journal.isStandardError()) {
      encoder = new Journal.Encoder();
    } else {
      encoder = new PatternLayoutEncoder();
      encoder.setPattern(PATTERN);
    }
    encoder.setContext(loggers);
    encoder.start();
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setContext(loggers);
    // Which systemd or a redirection keeps; standard output is the command's.
    console.setTarget("System.err");
    console.setEncoder(encoder);
    console.start();
    Logger all = loggers.getLogger(Logger.ROOT_LOGGER_NAME);
    all.addAppender(console);
    all.setLevel(Level.WARN);
    loggers.getLogger(BATON).setLevel(atStart());
    // A trace for each attempt to reach a member that is down: who cannot be reached is said once.
    loggers.getLogger("org.apache.ratis.server.leader.LogAppender").setLevel(Level.ERROR);
    // It repeats each error of the server at each retry; jobcomp/mysql reports the cause once.
    loggers.getLogger("org.mariadb.jdbc").setLevel(Level.ERROR);
    return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
  }

  private static Level atStart() {
    return Level.toLevel(System.getProperty("baton.log.level"), Level.INFO);
  }

  /**
   * Changes how much is logged from now on, as {@code scontrol setdebug} asks for.
   *
   * @param slurm the level as Slurm counts: 2 error, 3 info, 5 debug; -1 for that of the start
   */
  public static void changeLevel(int slurm) {
    Level level;
    if (slurm < 0) {
      level = atStart();
    } else if (slurm < SLURM_INFO) {
      level = Level.ERROR;
    } else {
      level = slurm < SLURM_DEBUG ? Level.INFO : Level.DEBUG;
    }
    if (LoggerFactory.getLogger(BATON) instanceof Logger logger && logger.getLevel() != level) {
      logger.setLevel(level);
      logger.info("the log level is {} from now on", level);
    }
  }
}
