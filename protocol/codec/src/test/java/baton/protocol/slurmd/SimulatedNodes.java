package baton.protocol.slurmd;

import static java.nio.charset.StandardCharsets.UTF_8;

import baton.protocol.auth.AuthInfo;
import baton.protocol.auth.Authenticator;
import baton.protocol.auth.DigestPolicy;
import baton.protocol.auth.MungeAuthenticator;
import baton.protocol.auth.MungePool;
import baton.protocol.load.Arguments;
import baton.protocol.load.Arguments.UsageException;
import baton.protocol.load.Json;
import baton.protocol.net.EventLoops;
import baton.protocol.net.client.SlurmClient;
import baton.protocol.net.frame.ByteBudget;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.PrintWriter;
import java.io.Writer;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** {@code nodes --key value …}: plays slurmds until told to stop, then prints a line of JSON. */
public final class SimulatedNodes {
  private static final String USAGE =
      """
      nodes --controller HOST:PORT,... --munge-socket PATH --nodes N --stop FILE
                         plays the slurmd of n1 to nN until FILE exists, then tells in JSON what ran
        --cpus N         cores of each (4)
        --gpus N         GPUs of each (0)
        --memory MIB     memory of each (4000)
        --port P         where they listen (6818)
        --release R      what they speak (22.05)
        --epilog         jobs have an epilog, whose end is told
        --runs FILE      a line for each start and end of a script: what, job, restarts, and then
                         for an end its exit status, for a start the ms since 1970 and how many nodes are busy
        --every S        from one look at the busy cores to the next (5)
      A script takes as long as it sleeps (`sleep 7`), or as its job's comment says, in seconds.
      """;

  private static final Set<String> KEYS =
      Set.of(
          "controller",
          "munge-socket",
          "nodes",
          "stop",
          "cpus",
          "gpus",
          "memory",
          "port",
          "release",
          "runs",
          "every");

  private static final int POLL_MILLIS = 100;
  private static final int PORT = 6818;
  private static final int NETWORK_THREADS = 2;
  private static final int MUNGE_THREADS = 4;
  private static final int MUNGE_QUEUE = 100_000;
  private static final int BACKLOG = 4096;

  /** Below what Baton lets one address have; every node would have one of its own. */
  private static final SlurmClient.Settings CLIENT =
      new SlurmClient.Settings(1024, 1_000_000, 1 << 20, 64 << 20, Duration.ofSeconds(2));

  private static final long MAX_REQUEST_BYTES = 64 << 20;

  private SimulatedNodes() {}

  /** See the class. */
  public static void main(String[] words) throws Exception {
    List<String> all = Arrays.asList(words);
    if (all.isEmpty() || all.contains("--help")) {
      System.out.print(USAGE);
      System.exit(all.isEmpty() ? 2 : 0);
    }
    try {
      Arguments arguments = Arguments.parse(all, KEYS, Set.of("epilog"));
      System.out.println(Json.line(play(arguments)));
      System.exit(0);
    } catch (UsageException wrong) {
      System.err.println("nodes: " + wrong.getMessage());
      System.exit(2);
    }
  }

  private static Map<String, Object> play(Arguments arguments) throws Exception {
    NodeModel model =
        new NodeModel(
            arguments.release(),
            arguments.number("cpus", 4),
            arguments.number("gpus", 0),
            arguments.number("memory", 4000),
            arguments.has("epilog"),
            Instant.now());
    int count = Integer.parseInt(arguments.required("nodes"));
    Path stop = Path.of(arguments.required("stop"));
    Optional<Path> runs = arguments.path("runs");
    AuthInfo munged = new AuthInfo(Optional.of(arguments.required("munge-socket")), 0);
    MungePool pool =
        new MungePool(
            new MungePool.Settings(munged, MUNGE_THREADS, MUNGE_QUEUE, Duration.ofSeconds(10)));
    try (PrintWriter lines =
            new PrintWriter(
                runs.isPresent()
                    ? Files.newBufferedWriter(runs.get(), UTF_8)
                    : Writer.nullWriter());
        EventLoops loops = new EventLoops(NETWORK_THREADS);
        Authenticator authenticator = new MungeAuthenticator(pool, DigestPolicy.STRICT);
        SlurmClient client = new SlurmClient(loops, authenticator, CLIENT);
        Nodes nodes =
            new Nodes(
                count,
                model,
                new Witness(count, model.cpus(), lines),
                client,
                arguments.controllers())) {
      listen(loops, authenticator, nodes, arguments.number("port", PORT));
      nodes.start();
      long every = Duration.ofSeconds(arguments.number("every", 5)).toNanos();
      long next = System.nanoTime() + every;
      while (!Files.exists(stop)) {
        Thread.sleep(POLL_MILLIS);
        lines.flush();
        if (System.nanoTime() - next >= 0) {
          next += every;
          nodes.execute(nodes.witness()::look);
        }
      }
      CompletableFuture<Map<String, Object>> sum = new CompletableFuture<>();
      nodes.execute(() -> sum.complete(nodes.witness().sum()));
      return sum.get();
    }
  }

  /**
   * One socket for all: the address that a connection came to says which node is meant.
   *
   * @param port 0 takes a free one
   * @return where it listens
   */
  static InetSocketAddress listen(
      EventLoops loops, Authenticator authenticator, Nodes nodes, int port) {
    ByteBudget budget = new ByteBudget(MAX_REQUEST_BYTES);
    ChannelFuture bound =
        new ServerBootstrap()
            .group(loops.group())
            .channel(NioServerSocketChannel.class)
            .option(ChannelOption.SO_BACKLOG, BACKLOG)
            .option(ChannelOption.SO_REUSEADDR, true)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    channel.pipeline().addLast(new NodeConnection(nodes, authenticator, budget));
                  }
                })
            .bind(port)
            .syncUninterruptibly();
    return (InetSocketAddress) bound.channel().localAddress();
  }
}
