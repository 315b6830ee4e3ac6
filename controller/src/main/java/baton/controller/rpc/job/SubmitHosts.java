package baton.controller.rpc.job;

import baton.controller.clock.TimeSource;
import baton.controller.dispatch.names.LookUps;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Names of the hosts that jobs are submitted from, by the name or address in the sender's
 * credential. Any thread.
 */
public final class SubmitHosts {
  /** A job is not kept waiting for the name of a host: DNS may be down. */
  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final Function<InetAddress, CompletionStage<String>> names;

  private SubmitHosts(Function<InetAddress, CompletionStage<String>> names) {
    this.names = names;
  }

  /** Asks DNS, on threads of its own: users must be found while DNS hangs. */
  public static SubmitHosts byDns(TimeSource time) {
    return new SubmitHosts(
        new LookUps<>(SubmitHosts::lookUp, time, () -> PATIENCE, LookUps.threads())::of);
  }

  /** For a request whose credential cannot be decoded, and whose host is known otherwise. */
  public static SubmitHosts always(String name) {
    return new SubmitHosts(address -> CompletableFuture.completedStage(name));
  }

  /** The host's name without its domain, or its address if it has no name. */
  CompletionStage<String> of(Request request) {
    Optional<String> named = request.caller().hostName();
    if (named.isPresent()) {
      return CompletableFuture.completedStage(named.get());
    }
    InetAddress peer = request.peer().getAddress();
    InetAddress address = request.caller().host().orElse(peer);
    // What munge tells of a host that finds its own name at loopback is of no use to anybody.
    if (address.isLoopbackAddress() && Behaviour.LOOPBACK_IS_NO_SUBMIT_HOST.in(request.release())) {
      address = peer;
    }
    String number = address.getHostAddress();
    return names.apply(address).exceptionally(late -> number);
  }

  private static String lookUp(InetAddress address, String before) {
    String name = address.getHostName();
    if (name.equals(address.getHostAddress())) {
      return before == null ? name : before;
    }
    int dot = name.indexOf('.');
    return dot > 0 ? name.substring(0, dot) : name;
  }
}
