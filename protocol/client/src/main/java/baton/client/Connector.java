package baton.client;

import baton.protocol.conf.ClientConf;
import baton.protocol.message.MessageType;
import baton.protocol.net.frame.Message;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Says where a cluster is and who the caller is. Not for use by several threads.
 *
 * <p>Without {@link #slurmConf} and {@link #controller}, it reads the file that {@code SLURM_CONF}
 * names, or else {@code /etc/slurm/slurm.conf} or {@code /run/slurm/conf/slurm.conf}. Without
 * {@link #token}, it uses the token in {@code SLURM_JWT}, or else munge.
 */
public final class Connector {
  private static final Duration DEFAULT_RETRY_TIME = Duration.ofSeconds(30);
  private static final Duration LONGEST_TIMEOUT = Duration.ofDays(1);

  private final Map<String, String> environment;
  private final List<ControllerAddress> controllers = new ArrayList<>();
  private Optional<Path> slurmConf = Optional.empty();
  private Optional<Supplier<String>> tokens;
  private Optional<Duration> messageTimeout = Optional.empty();
  private Duration retryTime = DEFAULT_RETRY_TIME;

  Connector(Map<String, String> environment) {
    this.environment = environment;
    this.tokens =
        Optional.ofNullable(environment.get("SLURM_JWT"))
            .filter(token -> !token.isBlank())
            .map(token -> () -> token);
  }

  /**
   * Names the cluster's slurm.conf.
   *
   * @param file the file
   * @return this connector
   */
  public Connector slurmConf(Path file) {
    slurmConf = Optional.of(file);
    return this;
  }

  /**
   * Adds a controller, for a host without slurm.conf. These replace the controllers of a file.
   *
   * @param host its name or address
   * @param port its SlurmctldPort, usually 6817
   * @return this connector
   */
  public Connector controller(String host, int port) {
    controllers.add(new ControllerAddress(host, port));
    return this;
  }

  /**
   * Authenticates with a JSON Web Token, such as one from {@code scontrol token}. The cluster needs
   * {@code AuthAltTypes=auth/jwt}. The token travels unencrypted, as with Slurm's commands.
   *
   * @param token the token
   * @return this connector
   */
  public Connector token(String token) {
    Objects.requireNonNull(token, "token");
    return tokens(() -> token);
  }

  /**
   * Authenticates with tokens that are renewed while the client runs.
   *
   * @param current gives a valid token; the client's own threads call it for each request
   * @return this connector
   */
  public Connector tokens(Supplier<String> current) {
    tokens = Optional.of(current);
    return this;
  }

  /**
   * Sets how long one request waits for its reply. The default is the cluster's MessageTimeout.
   *
   * @param timeout from a millisecond to a day
   * @return this connector
   */
  public Connector messageTimeout(Duration timeout) {
    if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(LONGEST_TIMEOUT) > 0) {
      throw new IllegalArgumentException("the timeout must be from 1 ms to a day: " + timeout);
    }
    messageTimeout = Optional.of(timeout);
    return this;
  }

  /**
   * Sets how long a call keeps trying while no controller is available, or the queue is full. The
   * default is 30 seconds. Each controller is tried at least once, and a request that is under way
   * still waits for its reply.
   *
   * @param time zero to try each controller once
   * @return this connector
   */
  public Connector retryFor(Duration time) {
    retryTime = Objects.requireNonNull(time, "time");
    return this;
  }

  /**
   * Finds a controller and its release, and checks that it accepts the caller.
   *
   * @return the cluster, which the caller closes
   * @throws SlurmException if there is no usable slurm.conf, or no controller accepts the caller
   * @throws InterruptedException if the thread is interrupted
   */
  public Slurm connect() throws SlurmException, InterruptedException {
    ClientConf cluster =
        slurmConf.isEmpty() && !controllers.isEmpty() ? ClientConf.DEFAULTS : read();
    List<ControllerAddress> addresses =
        controllers.isEmpty()
            ? cluster.controllers().stream()
                .map(host -> new ControllerAddress(host, cluster.port()))
                .toList()
            : controllers;
    Credentials credentials =
        tokens.isPresent()
            ? Credentials.tokens(tokens.get())
            : Credentials.munge(cluster, environment);
    Transport transport =
        new Transport(
            credentials, messageTimeout.orElse(cluster.messageTimeout()), cluster.connectTimeout());
    Controllers reached = new Controllers(addresses, transport, retryTime);
    try {
      Replies.requireSuccess(reached.ask(Message.empty(MessageType.REQUEST_PING)));
      return new Slurm(reached);
    } catch (SlurmException | InterruptedException | RuntimeException failure) {
      reached.close();
      throw failure;
    }
  }

  private ClientConf read() throws SlurmException {
    try {
      return ClientConf.read(slurmConf.orElseGet(() -> ClientConf.find(environment)));
    } catch (IOException unusable) {
      String advice = slurmConf.isPresent() ? "" : ". Set SLURM_CONF, or name a controller.";
      throw new SlurmException(unusable.getMessage() + advice, unusable);
    }
  }
}
