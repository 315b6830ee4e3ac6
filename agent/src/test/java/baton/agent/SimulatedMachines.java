package baton.agent;

import baton.agent.group.AgentIdentity;
import baton.agent.group.GroupContact;
import baton.agent.group.Roster;
import baton.controller.machine.MachineToken;
import baton.controller.machine.MachineWire;
import baton.controller.model.machine.Machine;
import baton.controller.model.machine.MachineFacts;
import baton.controller.model.machine.MachineOrders;
import baton.controller.model.machine.MachineReport;
import baton.controller.replication.control.ControlField;
import baton.protocol.type.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Plays machines that all join at once and then report, as their agents would: a file with a token
 * in each line, and how many rounds. Prints what became of it; run by {@code bin/drills/agents}.
 */
public final class SimulatedMachines {
  private static final AtomicLong SLOWEST_MILLIS = new AtomicLong();

  private final GroupContact contact = new GroupContact();
  private final AgentIdentity identity;
  private final MachineToken token;
  private final String run = UUID.randomUUID().toString();
  private final String key = Base64.getEncoder().encodeToString(random());
  private Roster roster;

  private SimulatedMachines(MachineToken token) {
    this.token = token;
    this.identity =
        AgentIdentity.generate(token.name(), token.authority(), token.controllers(), Instant.now());
    this.roster = Roster.of(token.name());
  }

  private static byte[] random() {
    byte[] bytes = new byte[32];
    new java.security.SecureRandom().nextBytes(bytes);
    return bytes;
  }

  private static String base64(Bytes bytes) {
    return Base64.getEncoder().encodeToString(bytes.toByteArray());
  }

  private Map<String, String> ask(Map<String, String> fields) throws InterruptedException {
    Map<String, String> all = new TreeMap<>(fields);
    MachineFacts facts = MachineFacts.builder().hardware(run).meshKey(key).build();
    MachineReport report =
        MachineReport.builder().run(run).facts(facts).knows(roster.knows()).build();
    all.put(MachineWire.BODY, MachineWire.encode(report, contact.spoken()));
    while (true) {
      long began = System.nanoTime();
      try {
        Map<String, String> answer =
            contact.ask(
                identity.controllers(),
                identity.authority(),
                identity.key().as(identity.name()),
                all);
        SLOWEST_MILLIS.accumulateAndGet((System.nanoTime() - began) / 1_000_000, Math::max);
        return answer;
      } catch (IOException busy) {
        Thread.sleep(200);
      }
    }
  }

  /** Joins and reports; returns what it was told of itself. */
  private Machine live(int rounds) throws IOException, InterruptedException {
    Map<String, String> joined =
        ask(
            Map.of(
                ControlField.OPERATION,
                MachineWire.JOIN,
                MachineWire.TOKEN,
                token.secret(),
                MachineWire.IDENTITY,
                base64(identity.key().publicKey()),
                MachineWire.SEALING,
                base64(identity.sealing().publicKey())));
    if (!ControlField.DONE.equals(joined.get(ControlField.OUTCOME))) {
      throw new IOException(token.name() + ": " + joined.get(ControlField.WHY));
    }
    for (int i = 0; i < rounds || !roster.isWhole(); i++) {
      Map<String, String> answer = ask(Map.of(ControlField.OPERATION, MachineWire.REPORT));
      if (!ControlField.DONE.equals(answer.get(ControlField.OUTCOME))) {
        throw new IOException(token.name() + ": " + answer.get(ControlField.WHY));
      }
      MachineOrders orders = MachineWire.orders(answer.get(MachineWire.BODY), contact.answered());
      roster = roster.with(orders);
      Thread.sleep(roster.isWhole() ? orders.againMillis() : 0);
    }
    return roster.own().orElseThrow();
  }

  public static void main(String[] arguments) throws Exception {
    List<String> tokens = Files.readAllLines(Path.of(arguments[0]));
    int rounds = Integer.parseInt(arguments[1]);
    ExecutorService threads = Executors.newFixedThreadPool(tokens.size());
    List<Future<Machine>> all = new ArrayList<>();
    for (String token : tokens) {
      all.add(
          threads.submit(
              () -> new SimulatedMachines(MachineToken.parse(token).orElseThrow()).live(rounds)));
    }
    Set<Long> hosts = new HashSet<>();
    Set<String> keys = new HashSet<>();
    for (Future<Machine> machine : all) {
      hosts.add(machine.get().host());
      keys.add(machine.get().meshKey());
    }
    threads.shutdown();
    System.out.printf(
        "%d machines, %d addresses, %d keys, slowest answer %d ms%n",
        all.size(), hosts.size(), keys.size(), SLOWEST_MILLIS.get());
    System.exit(hosts.size() == all.size() && keys.size() == all.size() ? 0 : 1);
  }
}
