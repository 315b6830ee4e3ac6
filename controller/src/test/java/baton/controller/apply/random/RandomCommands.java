package baton.controller.apply.random;

import baton.controller.apply.Fixture;
import baton.controller.apply.random.RecordType.Property;
import baton.controller.command.Caller;
import baton.controller.command.Command;
import baton.controller.command.ReservationChanges;
import baton.controller.command.SubmitJob;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.DbdMessage;
import baton.controller.model.Effect;
import baton.controller.model.EffectId;
import baton.controller.model.Format;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.model.Node;
import baton.controller.model.NodeName;
import baton.controller.model.NodeRegistration;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.ReservationName;
import baton.controller.model.StepRequest;
import baton.controller.model.TriggerId;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.model.accounting.JobCompId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.model.accounting.WckeyId;
import baton.controller.model.job.Sluid;
import baton.controller.model.machine.ControllerProcess;
import baton.controller.model.machine.MachineName;
import baton.controller.model.machine.MachineRoles;
import baton.protocol.type.BitString;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.Longs;
import baton.protocol.type.NoVal;
import baton.protocol.type.Uid;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Commands of every kind with properties at random: what clients, nodes and agents could send on a
 * state, and what none of them does. The same seed draws the same.
 */
final class RandomCommands {
  private static final long[] SPANS = {0, 1, 59, 60, 3600, 86_400, 31_536_000, 4_000_000_000L};

  /** Texts without which a record is nothing. */
  private static final Set<String> NAMES =
      Set.of("name", "type", "user", "account", "program", "path", "resource");

  private final Random random;
  private final Words words;
  private ClusterState state;
  private Instant now;

  RandomCommands(long seed) {
    random = new Random(seed);
    words = new Words(random, seed);
  }

  /** A command of a kind, to be applied to a state. */
  Command next(Class<? extends Command> kind, ClusterState current, Instant time) {
    state = current;
    now = time;
    RecordType type = RecordType.of(kind);
    Map<Property, Object> drawn = new HashMap<>();
    for (Property property : type.properties()) {
      if (property.name().equals("time")) {
        drawn.put(property, now);
      } else if (property.type() == Format.class) {
        drawn.put(property, state.facts().format()); // each is adopted in its own words
      } else if (random.nextInt(16) < (isPlain(property) ? 5 : 15)) {
        drawn.put(property, value(property.type(), property));
      }
    }
    return kind.cast(type.with(type.plain(), drawn));
  }

  /** What a command mostly leaves as it is: who and what it is about is told by a type. */
  private static boolean isPlain(Property property) {
    return property.type() instanceof Class<?> type
        && !property.name().equals("create")
        && (type.isPrimitive() || type == String.class || type == Instant.class);
  }

  private Object value(Type type, Property property) {
    if (type instanceof ParameterizedType list) {
      List<Object> items = new ArrayList<>();
      int count = random.nextInt(8) == 0 ? 0 : 1 + random.nextInt(2);
      for (int i = 0; i < count; i++) {
        Object item = value(list.getActualTypeArguments()[0], property);
        if (item != null) {
          items.add(item);
        }
      }
      return items;
    }
    Class<?> one = (Class<?>) type;
    if (one == long.class) {
      return number(property);
    }
    if (one == int.class) {
      return (int) number(property);
    }
    if (one == boolean.class) {
      return random.nextBoolean();
    }
    if (one == double.class || one == Double.class) {
      return words.any(List.of(0.0, 1.0, 0.25, -1.0, 1e300, Double.NaN, Double.POSITIVE_INFINITY));
    }
    if (one == String.class) {
      return words.text(property.name(), state);
    }
    if (one == Instant.class) {
      return instant();
    }
    if (one.isEnum()) {
      return words.any(List.of(one.getEnumConstants()));
    }
    return RecordType.isOne(one) ? record(one) : typed(one, property);
  }

  /** A record that is there with some properties changed, or a new one. */
  private Object record(Class<?> type) {
    if (type == Caller.class) {
      return switch (random.nextInt(8)) {
        case 0 -> changed(Fixture.ALICE);
        case 1, 2 -> Fixture.ALICE;
        default -> Fixture.ROOT;
      };
    }
    if (type == JobRequest.class) {
      return changed(Fixture.batch().build());
    }
    if (type == SubmitJob.class) {
      return next(SubmitJob.class, state, now);
    }
    if (type == ClusterConfig.class) {
      return changed(state.config());
    }
    Object known = random.nextInt(4) == 0 ? null : known(type);
    return changed(known == null ? RecordType.of(type).plain() : known);
  }

  private Object known(Class<?> type) {
    if (type == Job.class) {
      return anyOrNull(state.jobs().values());
    }
    if (type == Node.class) {
      return anyOrNull(state.nodes().values());
    }
    if (type == Partition.class) {
      return anyOrNull(state.partitions().values());
    }
    if (type == Effect.class) {
      return anyOrNull(state.effects().values());
    }
    if (type == ReservationChanges.class) {
      boolean named = random.nextBoolean();
      return ReservationChanges.builder()
          .name("r" + random.nextInt(3))
          .users("alice")
          .nodes(named ? words.any(List.of("n1", "n[1-2]", "ALL")) : null)
          .nodeCount(named ? NoVal.NO_VAL : 1)
          .features(named ? null : words.text("features", state))
          .start(now.plusSeconds(random.nextInt(3) * 60L))
          .durationMinutes(60)
          .build();
    }
    if (type == StepRequest.class) {
      return StepRequest.builder()
          .userId(Uid.of(2001))
          .minNodes(1)
          .maxNodes(1)
          .taskCount(1)
          .cpuCount(1)
          .taskDistribution(1)
          .host("login")
          .port(5000)
          .build();
    }
    if (type == NodeRegistration.class) {
      Node node = anyOrNull(state.nodes().values());
      return node == null || node.registration().isEmpty() ? null : node.registration().get(0);
    }
    return null;
  }

  private <T> T anyOrNull(Iterable<T> items) {
    List<T> all = new ArrayList<>();
    items.forEach(all::add);
    return all.isEmpty() ? null : words.any(all);
  }

  @SuppressWarnings("ReferenceEquality") // the type's own instance, and no equal one
  private Object changed(Object base) {
    RecordType type = RecordType.of(base.getClass());
    Map<Property, Object> drawn = new HashMap<>();
    for (Property property : type.properties()) {
      boolean names = !isPlain(property) || NAMES.contains(property.name());
      if (base == type.plain() && names && random.nextInt(16) > 0) {
        drawn.put(property, value(property.type(), property));
      }
    }
    int most = random.nextInt(16) == 0 ? type.properties().size() : 5;
    for (int count = random.nextInt(most + 1); count > 0; count--) {
      Property property = words.any(type.properties());
      Object value = value(property.type(), property);
      if (value != null || !property.given()) {
        drawn.put(property, value);
      }
    }
    return type.with(base, drawn);
  }

  private long bit() {
    return 1L << random.nextInt(40);
  }

  private long number(Property property) {
    long max = property.max();
    long drawn =
        switch (random.nextInt(12)) {
          case 0 -> 0;
          case 1, 2, 3, 4 -> random.nextInt(9);
          case 5 -> 1L << random.nextInt(63);
          case 6 -> bit() + bit();
          case 7 -> max;
          case 8 -> max - 1;
          case 9 -> property.isSigned() ? words.any(List.of(-1L, -2L, Long.MIN_VALUE)) : max - 2;
          case 10 -> words.any(List.of(60L, 100L, 1000L, NoVal.NO_VAL, NoVal.INFINITE, 5_000_000L));
          default -> random.nextLong() >>> random.nextInt(64);
        };
    return property.isSigned() ? drawn : Math.floorMod(drawn, max + 1);
  }

  private Instant instant() {
    long span = SPANS[random.nextInt(SPANS.length)];
    return switch (random.nextInt(20)) {
      case 0 -> null;
      case 1 -> Instant.ofEpochSecond(words.any(List.of(1L, -1L, NoVal.NO_VAL, NoVal.INFINITE)));
      case 2 -> Instant.ofEpochSecond(words.any(List.of(1L << 52, -(1L << 52), 1L << 40)));
      case 3, 4, 5 -> now.minusSeconds(span);
      default -> now.plusSeconds(span);
    };
  }

  private Object typed(Class<?> type, Property property) {
    long small = random.nextInt(4);
    return switch (type.getSimpleName()) {
      case "JobId" -> words.jobId(state);
      case "Uid" -> Uid.of(words.any(List.of(0L, 2001L, 2002L, 65_534L)));
      case "Gid" -> Gid.of(words.any(List.of(0L, 2001L, 65_534L)));
      case "NodeName" ->
          random.nextInt(12) == 0 ? NodeName.of("nosuch") : anyOrNull(state.nodes().keys());
      case "PartitionName" ->
          random.nextInt(6) == 0 ? PartitionName.of("short") : anyOrNull(state.partitions().keys());
      case "ReservationName" -> ReservationName.of("r" + small);
      case "EffectId" -> effect(small);
      case "DbdMessageId" -> {
        DbdMessage message = anyOrNull(state.dbdMessages().values());
        yield message == null ? new DbdMessageId(small) : message.id();
      }
      case "JobCompId" -> JobCompId.of(small);
      case "TriggerId" -> TriggerId.of(small);
      case "AssociationId" -> AssociationId.of(small);
      case "QosId" -> QosId.of(small);
      case "WckeyId" -> WckeyId.of(small);
      case "Sluid" -> Sluid.of(random.nextLong() >>> 1);
      case "BlobId" -> BlobId.of("0" + small);
      case "ControllerProcess" -> small == 0 ? null : ControllerProcess.of("c" + small, small);
      case "MachineName" -> MachineName.of("m" + small);
      case "MachineRoles" -> MachineRoles.of(random.nextInt(16));
      case "TresAmounts" -> TresAmounts.of(small == 0 ? "" : "1=" + small + ",2=1000,4=1");
      case "Bytes" -> random.nextBoolean() ? null : Bytes.of((byte) small, (byte) 0);
      case "Longs" -> Longs.of(number(property), small);
      case "BitString" -> {
        int size = 1 + random.nextInt(8);
        yield random.nextInt(4) == 0
            ? null
            : BitString.of(size, BitSet.valueOf(new long[] {random.nextInt(1 << size)}));
      }
      default -> throw new IllegalStateException("no " + type + " for " + property.name());
    };
  }

  private EffectId effect(long small) {
    EffectId known = anyOrNull(state.effects().keys());
    return known == null || random.nextInt(8) == 0 ? new EffectId(small) : known;
  }
}
