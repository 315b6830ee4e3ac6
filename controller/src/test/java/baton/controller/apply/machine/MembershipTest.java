package baton.controller.apply.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import baton.controller.apply.Fixture;
import baton.controller.apply.change.Reply;
import baton.controller.command.ChangeKeys;
import baton.controller.command.ChangeRoles;
import baton.controller.command.Command;
import baton.controller.command.InviteMachine;
import baton.controller.command.JoinMachine;
import baton.controller.command.RemoveMachine;
import baton.controller.command.SetMachines;
import baton.controller.command.UpdateMachine;
import baton.controller.model.JobState;
import baton.controller.model.machine.ConfSource;
import baton.controller.model.machine.GroupSecret;
import baton.controller.model.machine.KeyStep;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineFacts;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineRole;
import baton.controller.model.machine.MachineRoles;
import baton.controller.model.machine.Machines;
import baton.protocol.type.Bytes;
import baton.protocol.type.JobId;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who belongs to the cluster, at which address, and how keys change. */
final class MembershipTest {
  private final Fixture cluster = Fixture.withNodes(1);

  @BeforeEach
  void hasMesh() {
    accept(
        SetMachines.builder()
            .time(cluster.now())
            .mesh("10.99.0.0/16")
            .mesh6("")
            .secrets(List.of(GroupSecret.builder().name("munge-key").generation(1).build()))
            .build());
  }

  private Reply apply(Command command) {
    return cluster.apply(command).reply();
  }

  private void accept(Command command) {
    assertEquals(Reply.ACCEPTED, apply(command));
  }

  private void refuse(String why, Command command) {
    Reply.Rejected refusal = assertInstanceOf(Reply.Rejected.class, apply(command));
    assertTrue(refusal.text().contains(why), refusal.text());
  }

  private InviteMachine invite(String name, String token) {
    return InviteMachine.builder()
        .time(cluster.now())
        .name(MachineName.of(name))
        .roles(MachineRoles.of(MachineRole.NODE))
        .invitation(token)
        .until(cluster.now().plusSeconds(3600))
        .build();
  }

  private static MachineFacts facts(String key) {
    return MachineFacts.builder().hardware("board").endpoint("192.0.2.1").meshKey(key).build();
  }

  private JoinMachine join(String name, String token, int identity, String key) {
    return JoinMachine.builder()
        .time(cluster.now())
        .name(MachineName.of(name))
        .invitation(token)
        .identity(Bytes.of((byte) identity))
        .facts(facts(key))
        .build();
  }

  private void member(String name, int identity) {
    accept(invite(name, "token of " + name));
    accept(join(name, "token of " + name, identity, "key of " + name));
  }

  private Machine machine(String name) {
    return cluster.state().machines().get(MachineName.of(name)).orElseThrow();
  }

  @Test
  void aTokenLetsOneMachineIn() {
    accept(invite("n1", "token"));
    refuse("not one for n1", join("n1", "another token", 1, "a"));
    accept(join("n1", "token", 1, "a"));
    // the answer may have been lost
    accept(join("n1", "token", 1, "a"));
    refuse("used already", join("n1", "token", 2, "b"));
    assertEquals(Bytes.of((byte) 1), machine("n1").identity());
  }

  @Test
  void anOldTokenIsOfNoUse() {
    accept(invite("n1", "token"));
    cluster.pass(3601);
    refuse("good no more", join("n1", "token", 1, "a"));
  }

  @Test
  void noAddressIsGivenTwice() {
    Set<Long> hosts = new HashSet<>();
    for (int i = 1; i <= 100; i++) {
      member("n" + i, i);
      assertTrue(hosts.add(machine("n" + i).host()), "n" + i);
    }
    accept(RemoveMachine.builder().time(cluster.now()).name(MachineName.of("n7")).build());
    member("m1", 101);
    assertEquals(7, machine("m1").host());
  }

  @Test
  void aSmallMeshIsFull() {
    cluster.apply(SetMachines.builder().time(cluster.now()).mesh("10.99.0.0/30").mesh6("").build());
    member("n1", 1);
    member("n2", 2);
    refuse("no free address", invite("n3", "token"));
  }

  @Test
  void aMachineInstalledAnewKeepsItsAddressAndNotItsIdentity() {
    member("n1", 1);
    member("n2", 2);
    accept(invite("n1", "second token"));
    assertEquals(Bytes.of((byte) 1), machine("n1").identity(), "until the other has joined");
    accept(join("n1", "second token", 3, "new key"));
    assertEquals(1, machine("n1").host());
    assertEquals(Bytes.of((byte) 3), machine("n1").identity());
    assertEquals("new key", machine("n1").meshKey());
  }

  @Test
  void nobodyHasAnothersKeyOnTheMesh() {
    member("n1", 1);
    accept(invite("n2", "token"));
    refuse("same key", join("n2", "token", 2, "key of n1"));
  }

  @Test
  void othersLearnOfWhoWasRemoved() {
    member("n1", 1);
    long before = cluster.state().machines().settings().version();
    accept(RemoveMachine.builder().time(cluster.now()).name(MachineName.of("n1")).build());
    List<Machine> changed = cluster.state().machines().since(before);
    assertEquals(1, changed.size());
    assertTrue(changed.get(0).removed());
    assertEquals(List.of(), cluster.state().machines().members());
    refuse("no machine n1", RemoveMachine.builder().name(MachineName.of("n1")).build());
  }

  private ChangeKeys step(long generation, KeyStep step) {
    return ChangeKeys.builder()
        .time(cluster.now())
        .mesh(true)
        .generation(generation)
        .step(step)
        .build();
  }

  private void tell(String name, long generation, String key, String next) {
    accept(
        UpdateMachine.builder()
            .time(cluster.now())
            .name(MachineName.of(name))
            .facts(facts(key).toBuilder().nextMeshKey(next).meshGeneration(generation).build())
            .build());
  }

  @Test
  void keysOfTheMeshChangeStepByStep() {
    member("n1", 1);
    member("n2", 2);
    refuse("under way", step(1, KeyStep.ACCEPT));
    accept(step(1, KeyStep.PREPARE));
    tell("n1", 1, "key of n1", "next key of n1");
    accept(step(1, KeyStep.ACCEPT));
    accept(step(1, KeyStep.USE));
    accept(step(1, KeyStep.SETTLED));
    refuse("under way", step(1, KeyStep.PREPARE));
    assertEquals("next key of n1", machine("n1").meshKey());
    assertEquals("key of n2", machine("n2").meshKey(), "it was silent, and has its old one");
    // n1 has not heard of it yet
    tell("n1", 1, "key of n1", "next key of n1");
    assertEquals("next key of n1", machine("n1").meshKey());
    assertEquals(null, machine("n1").nextMeshKey());
  }

  /** Without them it would be no node any more, and its jobs would end. */
  @Test
  void aNodeThatCannotTellItsProcessorsKeepsThem() {
    accept(invite("n1", "token"));
    JoinMachine joins = join("n1", "token", 1, "a");
    accept(joins.toBuilder().facts(joins.facts().toBuilder().facts("CPUs=2").build()).build());
    tell("n1", 1, "a", null);
    assertEquals("CPUs=2", machine("n1").facts());
  }

  @Test
  void secretsOfTwoGenerationsAreKept() {
    for (int i = 1; i <= 3; i++) {
      accept(
          SetMachines.builder()
              .time(cluster.now())
              .secrets(List.of(GroupSecret.builder().name("munge-key").generation(i).build()))
              .build());
    }
    assertEquals(
        List.of(2L, 3L),
        cluster.state().machines().settings().secrets().stream()
            .map(GroupSecret::generation)
            .toList());
  }

  @Test
  void addressesStayWhileTheyAreInUse() {
    member("n1", 1);
    refuse(
        "have addresses",
        SetMachines.builder().time(cluster.now()).mesh("10.98.0.0/16").mesh6("").build());
    assertEquals(
        Machines.NONE.settings().meshPort(), cluster.state().machines().settings().meshPort());
  }

  @ParameterizedTest
  @ValueSource(strings = {"roles", "add", "remove"})
  void aMachineThatStopsBeingANodeGetsNoJob(String how) {
    accept(leaving(how));
    JobId id = cluster.accepted(Fixture.batch());
    cluster.schedule();
    assertEquals(JobState.PENDING, cluster.job(id).state());
  }

  @Test
  void aJobThatStartsJustBeforeKeepsItsNode() {
    Command removal = leaving("remove");
    cluster.accepted(Fixture.batch());
    cluster.schedule();
    refuse("a job has just started", removal);
  }

  private Command leaving(String how) {
    accept(SetMachines.builder().time(cluster.now()).source(ConfSource.GROUP).build());
    member("n1", 1);
    MachineName name = MachineName.of("n1");
    MachineRoles login = MachineRoles.of(MachineRole.LOGIN);
    return switch (how) {
      case "roles" -> ChangeRoles.builder().time(cluster.now()).name(name).roles(login).build();
      case "add" -> invite("n1", "another").toBuilder().roles(login).build();
      default -> RemoveMachine.builder().time(cluster.now()).name(name).build();
    };
  }
}
