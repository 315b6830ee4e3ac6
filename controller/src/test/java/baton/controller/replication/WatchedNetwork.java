package baton.controller.replication;

import baton.controller.replication.group.GroupNetwork;
import baton.controller.replication.group.InProcessNetwork;
import baton.controller.replication.leadership.LeaderLink;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;

/** An {@link InProcessNetwork} where a test may step in once a call was carried out. */
final class WatchedNetwork implements GroupNetwork {
  private final InProcessNetwork direct = new InProcessNetwork();
  private final boolean local;
  private final Watcher watcher;

  /** What happens between a call and its answer. */
  @FunctionalInterface
  interface Watcher {
    /**
     * Is told of each call.
     *
     * @param caller who called
     * @param method of {@link RaftServerRpc}
     * @param arguments of the call; null for none
     * @throws Exception to lose the answer
     */
    void answered(RaftServer caller, String method, Object[] arguments) throws Exception;

    /**
     * Is told of each call before it is made.
     *
     * @throws Exception to let it not arrive
     */
    default void asked(RaftServer caller, String method, Object[] arguments) throws Exception {}
  }

  /**
   * @param local what {@link #isLocal} says
   */
  WatchedNetwork(boolean local, Watcher watcher) {
    this.local = local;
    this.watcher = watcher;
  }

  @Override
  public RaftServerRpc endpoint(RaftServer server, RpcType type) {
    RaftServerRpc endpoint = direct.endpoint(server, type);
    return (RaftServerRpc)
        Proxy.newProxyInstance(
            RaftServerRpc.class.getClassLoader(),
            new Class<?>[] {RaftServerRpc.class},
            (proxy, method, arguments) -> {
              watcher.asked(server, method.getName(), arguments);
              try {
                Object answer = method.invoke(endpoint, arguments);
                watcher.answered(server, method.getName(), arguments);
                return answer;
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  @Override
  public LeaderLink link(RaftPeerId from) {
    return direct.link(from);
  }

  @Override
  public boolean isLocal() {
    return local;
  }
}
