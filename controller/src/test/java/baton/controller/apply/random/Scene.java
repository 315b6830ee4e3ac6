package baton.controller.apply.random;

import baton.controller.apply.Fixture;
import baton.controller.command.AccountingChanged;
import baton.controller.model.AccountingUser;
import baton.controller.model.Association;
import baton.controller.model.ClusterConfig;
import baton.controller.model.GresLine;
import baton.controller.model.NodeDefinition;
import baton.controller.model.NodeName;
import baton.controller.model.Parameter;
import baton.controller.model.Partition;
import baton.controller.model.PartitionName;
import baton.controller.model.PriorityConfig;
import baton.controller.model.Qos;
import baton.controller.model.TresKind;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.accounting.QosId;
import baton.controller.model.accounting.TresAmounts;
import baton.controller.rules.gres.GresFlag;
import baton.protocol.type.Uid;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;

/** A cluster that has some of everything; which settings it has is drawn. */
final class Scene {
  private static final List<Parameter> ALWAYS =
      List.of(
          Fixture.SLURMDBD,
          parameter("GresTypes", "gpu"),
          parameter("Licenses", "matlab:3,abaqus"));

  private static final List<Parameter> SOMETIMES =
      List.of(
          parameter("PrologSlurmctld", "/bin/prolog"),
          parameter("EpilogSlurmctld", "/bin/epilog"),
          parameter("MailProg", "/bin/mail"),
          parameter("SuspendProgram", "/bin/suspend"),
          parameter("ResumeProgram", "/bin/resume"),
          parameter("SuspendTime", "60"),
          parameter("MpiParams", "ports=5000-5003"),
          parameter("ResvOverRun", "5"),
          parameter("ReconfigFlags", "KeepPartInfo"),
          parameter("TrackWCKey", "yes"),
          parameter("AccountingStorageTRES", "gres/gpu,license/matlab"),
          parameter("DependencyParameters", "kill_invalid_depend"),
          parameter("SlurmctldParameters", "user_resv_delete"));

  private Scene() {}

  private static Parameter parameter(String name, String value) {
    return Parameter.builder().name(name).value(value).build();
  }

  static Fixture drawn(Random random) {
    return of(config -> configured(config, random));
  }

  /** With every setting that makes work, and none that refuses jobs. */
  static Fixture withAll() {
    List<Parameter> all = new ArrayList<>(ALWAYS);
    SOMETIMES.stream().filter(one -> !one.name().equals("PrologSlurmctld")).forEach(all::add);
    return of(config ->
        configured(config, new Random(0))
            .parameters(all)
            .priorityType("priority/multifactor")
            .priority(weights())
            .accountingStorageEnforce(0)
            .prologFlags(0)
            .enforcePartLimits(0));
  }

  private static Fixture of(UnaryOperator<ClusterConfig.Builder> settings) {
    Fixture cluster = Fixture.withNodes(3);
    cluster.configure(settings);
    for (NodeName node : cluster.state().nodes().keys()) {
      cluster.register(node, told -> told.gres(List.of(gpus())));
    }
    cluster.apply(accounting(cluster));
    return cluster;
  }

  private static ClusterConfig.Builder configured(ClusterConfig.Builder config, Random random) {
    List<NodeDefinition> nodes = new ArrayList<>();
    for (NodeDefinition node : config.nodes()) {
      String features = nodes.isEmpty() ? "fast" : "slow,fast";
      nodes.add(node.toBuilder().features(features).gres("gpu:a100:2").build());
    }
    Partition main = config.partitions().get(0);
    Partition brief =
        main.toBuilder()
            .name(PartitionName.of("short"))
            .flags(0)
            .maxTimeMinutes(10)
            .members(main.members().subList(0, 2))
            .build();
    List<Parameter> parameters = new ArrayList<>(ALWAYS);
    SOMETIMES.stream().filter(one -> random.nextInt(4) == 0).forEach(parameters::add);
    if (random.nextInt(4) == 0) {
      config.priorityType("priority/multifactor").priority(weights());
    }
    return config
        .nodes(nodes)
        .partitions(List.of(main, brief))
        .parameters(parameters)
        .schedulerParameters(random.nextBoolean() ? "enable_user_top,permit_job_expansion" : null)
        .accountingStorageEnforce(random.nextInt(3) == 0 ? random.nextInt(64) : 0)
        .returnToService(random.nextInt(3))
        .prologFlags(random.nextInt(4) == 0 ? random.nextInt(128) : 0)
        .enforcePartLimits(random.nextInt(3));
  }

  private static PriorityConfig weights() {
    return PriorityConfig.builder()
        .weightAge(100)
        .weightFairShare(1000)
        .weightJobSize(10)
        .weightQos(10)
        .weightTres("CPU=10,GRES/gpu=5")
        .halfLifeSeconds(3600)
        .build();
  }

  static GresLine gpus() {
    return GresLine.builder()
        .name("gpu")
        .type("a100")
        .count(2)
        .cores("0-3")
        .flags(GresFlag.HAS_FILE.bit() | GresFlag.HAS_TYPE.bit())
        .build();
  }

  static AccountingChanged accounting(Fixture cluster) {
    List<TresKind> kinds = new ArrayList<>();
    for (String type : List.of("cpu", "mem", "energy", "node", "billing")) {
      kinds.add(TresKind.builder().id(kinds.size() + 1L).type(type).build());
    }
    kinds.add(TresKind.builder().id(1001).type("gres").name("gpu").build());
    kinds.add(TresKind.builder().id(1002).type("license").name("matlab").build());
    Association root = Association.builder().id(AssociationId.of(1)).account("root").build();
    Association physics =
        root.toBuilder().id(AssociationId.of(2)).parentId(root.id()).account("physics").build();
    Association alice =
        physics.toBuilder()
            .id(AssociationId.of(3))
            .parentId(physics.id())
            .user("alice")
            .userId(Uid.of(2001))
            .isDefault(true)
            .qos(List.of(QosId.of(1), QosId.of(2)))
            .build();
    return AccountingChanged.builder()
        .time(cluster.now())
        .clusterNumber(1)
        .tres(kinds)
        .associations(List.of(root, physics, alice))
        .qos(List.of(qos(1, "normal").build(), qos(2, "high").maxJobsPerUser(2).build()))
        .users(List.of(AccountingUser.builder().name("alice").userId(Uid.of(2001)).build()))
        .build();
  }

  private static Qos.Builder qos(long id, String name) {
    return Qos.builder().id(QosId.of(id)).name(name).groupTres(TresAmounts.of("1=100"));
  }
}
