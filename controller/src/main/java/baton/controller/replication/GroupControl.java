package baton.controller.replication;

import baton.controller.replication.group.FailureText;
import baton.controller.replication.group.GroupMember;
import baton.controller.replication.group.GroupView;
import baton.controller.replication.leadership.Leadership;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and changes group membership. The leader makes one change at a time; Ratis adds a member
 * only once its log has caught up.
 *
 * <p>Thread-safe; changes block.
 */
public final class GroupControl {
  private static final Logger LOG = LoggerFactory.getLogger(GroupControl.class);
  private static final long LATE_MILLIS = 1000;
  private static final long LOOK_MILLIS = 10;

  private final ClientId clientId = ClientId.randomId();
  private final RaftGroupId groupId;
  private final RaftPeerId self;
  private final RaftServer server;
  private final RaftServer.Division division;
  private final Supplier<Leadership> lead;
  private final AtomicInteger transfers = new AtomicInteger();
  private volatile Runnable beforeTransfer = () -> {};

  GroupControl(
      RaftGroupId groupId,
      RaftServer server,
      RaftServer.Division division,
      Supplier<Leadership> lead) {
    this.groupId = groupId;
    this.self = division.getId();
    this.server = server;
    this.division = division;
    this.lead = lead;
  }

  /** Returns what this member knows now. */
  public GroupView view() {
    Leadership now = lead.get();
    Map<RaftPeerId, GroupMember> members = new LinkedHashMap<>();
    long own = division.getRaftLog().getLastCommittedIndex();
    for (RaftPeer peer : division.getRaftConf().getCurrentPeers(RaftPeerRole.FOLLOWER)) {
      boolean here = peer.getId().equals(self);
      members.put(peer.getId(), member(peer, here ? own : -1, here ? 0 : -1));
    }
    if (now.own()) {
      addFigures(members);
    }
    return new GroupView(
        self.toString(),
        Optional.ofNullable(now.leader()).map(RaftPeerId::toString),
        now.leader() == null ? division.getInfo().getCurrentTerm() : now.term(),
        own,
        division.getInfo().getLastAppliedIndex(),
        List.copyOf(members.values()));
  }

  private static GroupMember member(RaftPeer peer, long matched, long heardMillisAgo) {
    String address = peer.getAddress() == null ? "" : peer.getAddress();
    return new GroupMember(peer.getId().toString(), address, matched, heardMillisAgo);
  }

  /** Ratis gives both lists in the order of its senders. */
  private void addFigures(Map<RaftPeerId, GroupMember> members) {
    RoleInfoProto role = division.getInfo().getRoleInfoProto();
    long[] matched = division.getInfo().getFollowerMatchIndices();
    List<ServerRpcProto> followers = role.getLeaderInfo().getFollowerInfoList();
    if (matched == null || matched.length != followers.size()) {
      return; // senders come or go just now
    }
    for (int i = 0; i < matched.length; i++) {
      RaftPeerId id = RaftPeerId.valueOf(followers.get(i).getId().getId());
      long index = matched[i];
      long heard = followers.get(i).getLastRpcElapsedTimeMs();
      members.computeIfPresent(
          id, (key, known) -> new GroupMember(known.name(), known.address(), index, heard));
    }
  }

  /**
   * Takes a member in, and waits until it has caught up and is in.
   *
   * @param insteadOf a member that goes in the same change, whose promises it is not asked for
   * @param ownAddress where others reach this member, which leads
   * @throws IOException when that is not possible now, with the reason
   */
  public void add(String name, String address, Optional<String> insteadOf, String ownAddress)
      throws IOException {
    List<RaftPeer> peers = new ArrayList<>();
    for (RaftPeer peer : current()) {
      String known = peer.getId().toString();
      if (!known.equals(name) && !insteadOf.equals(Optional.of(known))) {
        peers.add(
            peer.getId().equals(self)
                ? RaftPeer.newBuilder(peer).setAddress(ownAddress).build()
                : peer);
      }
    }
    peers.add(RaftPeer.newBuilder().setId(RaftPeerId.valueOf(name)).setAddress(address).build());
    change(peers);
  }

  /**
   * Removes a member and waits until that is committed.
   *
   * @throws IOException when that is not possible now, with the reason
   */
  public void remove(String name) throws IOException {
    change(current().stream().filter(peer -> !peer.getId().toString().equals(name)).toList());
  }

  private List<RaftPeer> current() {
    return List.copyOf(division.getRaftConf().getCurrentPeers(RaftPeerRole.FOLLOWER));
  }

  private void change(List<RaftPeer> peers) throws IOException {
    settle(
        configure(
            SetConfigurationRequest.Arguments.newBuilder().setServersInNewConf(peers).build()));
  }

  private RaftClientReply configure(SetConfigurationRequest.Arguments arguments)
      throws IOException {
    try {
      return server
          .setConfigurationAsync(
              new SetConfigurationRequest(
                  clientId, self, groupId, CallId.getAndIncrement(), arguments))
          .get();
    } catch (ExecutionException e) {
      throw new IOException(FailureText.of(e.getCause()), e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("waiting for a change of the group");
    }
  }

  /** Sets what is done before the lead is handed to another member, which waits for it. */
  public void beforeTransfer(Runnable action) {
    beforeTransfer = action;
  }

  /**
   * Hands the lead to another member and waits until it has it.
   *
   * @throws IOException when it does not take it within the time, with the reason
   */
  public void transfer(String name, Duration atMost) throws IOException {
    beforeTransfer.run();
    Exception failure;
    transfers.incrementAndGet();
    try {
      RaftClientReply reply = askForTransfer(RaftPeerId.valueOf(name), atMost);
      if (reply.isSuccess()) {
        return;
      }
      failure = reply.getException();
    } catch (IOException e) {
      failure = e;
    } finally {
      transfers.decrementAndGet();
    }
    endAbandonedTransfer();
    if (!comesToLead(name)) {
      RaftPeerId leader = lead.get().leader();
      throw new IOException(
          name
              + " did not become leader (current leader: "
              + (leader == null ? "none" : leader)
              + ")",
          failure);
    }
  }

  RaftClientReply askForTransfer(RaftPeerId to, Duration atMost) throws IOException {
    return server.transferLeadership(
        new TransferLeadershipRequest(
            clientId, self, groupId, CallId.getAndIncrement(), to, atMost.toMillis()));
  }

  /**
   * Ratis tells only by how it refuses a write. This one expects an empty group, so never applies.
   */
  boolean isSteppingDown() {
    SetConfigurationRequest.Arguments probe =
        SetConfigurationRequest.Arguments.newBuilder()
            .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
            .setServersInCurrentConf(List.of())
            .setServersInNewConf(current())
            .build();
    try {
      return configure(probe).getException() instanceof LeaderSteppingDownException;
    } catch (IOException refusedOtherwise) {
      return false;
    }
  }

  /**
   * If a transfer fails at once, Ratis 3.3.0 sets no timeout for it, and refuses every write until
   * the next election.
   */
  private void endAbandonedTransfer() throws IOException {
    if (transfers.get() == 0 && isSteppingDown()) {
      LOG.warn("a failed leadership transfer blocks all changes: starting an election");
      StepDown.now(server, division);
    }
  }

  /**
   * Waits a moment for a member that was to take the lead. Ratis gives up in time, though the other
   * may just be elected: who leads in the end is what counts.
   *
   * @return whether it leads
   */
  public boolean comesToLead(String name) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LATE_MILLIS);
    RaftPeerId wanted = RaftPeerId.valueOf(name);
    while (!wanted.equals(lead.get().leader()) && System.nanoTime() - end < 0) {
      try {
        Thread.sleep(LOOK_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        break;
      }
    }
    return wanted.equals(lead.get().leader());
  }

  private static void settle(RaftClientReply reply) throws IOException {
    if (!reply.isSuccess()) {
      throw new IOException(FailureText.of(reply.getException()), reply.getException());
    }
  }
}
