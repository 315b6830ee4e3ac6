package baton.controller;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import baton.controller.journal.StateCodec;
import baton.controller.journal.wire.ClusterFactsCodec;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterFacts;
import baton.controller.model.ClusterState;
import baton.controller.model.NodeAllocation;
import baton.controller.model.ReservedCores;
import baton.controller.model.StepShare;
import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.ArchRuleDefinition;
import java.time.Clock;
import java.time.Instant;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;

/** Who may import whom, and what the pure packages may not touch. */
class ImportRulesTest {
  private static final String[] PURE = {
    "baton.controller.model..",
    "baton.controller.command..",
    "baton.controller.rules..",
    "baton.controller.apply..",
    "baton.controller.scheduler..",
    "baton.controller.query..",
    "baton.controller.forecast..",
    "baton.controller.explain..",
  };

  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .importPackages("baton.controller");

  @Test
  void purePackagesDoNoInputOrOutput() {
    check(
        noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                "java.io..",
                "java.nio.file..",
                "java.nio.channels..",
                "java.net..",
                "java.util.logging..",
                "org.slf4j..",
                "io.netty..",
                "org.apache.ratis..",
                "java.util.concurrent.."));
  }

  @Test
  void purePackagesReadNoClockAndNoRandomSource() {
    ArchRule rule =
        noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "getenv", String.class)
            .orShould()
            .callMethod(System.class, "getProperty", String.class)
            .orShould()
            .callMethod(Instant.class, "now")
            .orShould()
            .callMethod(Math.class, "random")
            .orShould()
            .dependOnClassesThat()
            .belongToAnyOf(Random.class, Clock.class, Thread.class, ThreadLocalRandom.class);
    check(rule);
  }

  @Test
  void applyKnowsAPlanOnlyAsACommand() {
    check(
        noClasses()
            .that()
            .resideInAPackage("baton.controller.apply..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("baton.controller.scheduler..", "baton.controller.query.."));
  }

  @Test
  void theModelKnowsNobody() {
    check(
        noClasses()
            .that()
            .resideInAPackage("baton.controller.model..")
            .should()
            .dependOnClassesThat(
                DescribedPredicate.describe(
                    "belong to another package of the controller",
                    (JavaClass other) ->
                        other.getPackageName().startsWith("baton.controller")
                            && !other.getPackageName().startsWith("baton.controller.model"))));
  }

  /** Else another kind of resource would be added in many places. */
  @Test
  void whatIsHeldIsReadAndWrittenAsOneValue() {
    Set<Class<?>> records =
        Set.of(
            NodeAllocation.class,
            NodeAllocation.Builder.class,
            StepShare.class,
            StepShare.Builder.class,
            ReservedCores.class,
            ReservedCores.Builder.class);
    Set<String> parts = Set.of("cores", "cpuCount", "memoryMiB");
    check(
        noClasses()
            .that()
            .resideOutsideOfPackages("baton.controller.model", "baton.controller.journal.wire")
            .should()
            .accessTargetWhere(
                DescribedPredicate.describe(
                    "takes a part of what a record holds",
                    (JavaAccess<?> access) ->
                        parts.contains(access.getName())
                            && records.stream()
                                .anyMatch(access.getTargetOwner()::isEquivalentTo))));
  }

  /** What slurmdbd is to be told is kept as its own bytes; see ADR 0054. */
  @Test
  void wireRecordsStayOutOfTheModelAndItsRules() {
    check(
        noClasses()
            .that()
            .resideInAnyPackage(
                "baton.controller.model..",
                "baton.controller.command..",
                "baton.controller.rules..",
                "baton.controller.apply..",
                "baton.controller.scheduler..")
            .and()
            .resideOutsideOfPackages(
                "baton.controller.rules.accounting", "baton.controller.apply.accounting")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                "baton.protocol.message..", "baton.protocol.wire..", "baton.protocol.net.."));
  }

  /** The others only copy, compare or check the list as a whole. */
  @Test
  void onlySettingReadsRawText() {
    check(
        noClasses()
            .that()
            .haveNameNotMatching(
                ".*\\.(Setting|ClusterConfig|ClusterConfigCodec|ConfDifference|UnnamedRecordCheck)")
            .should()
            .callMethod(ClusterConfig.class, "parameters")
            .orShould()
            .callMethod(ClusterConfig.class, "schedulerParameters"));
  }

  @Test
  void ratisStaysInReplication() {
    check(
        noClasses()
            .that()
            .resideOutsideOfPackage("baton.controller.replication..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("org.apache.ratis.."));
  }

  /** A crash in native Lua must not reach a controller (ADR 0071). */
  @Test
  void luaRunsOnlyInItsOwnProcess() {
    check(
        noClasses()
            .that()
            .doNotHaveFullyQualifiedName("baton.controller.lua.Interpreter")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("party.iroiro.."));
  }

  /** A snapshot has them among the scalars, where a state has none. */
  @Test
  void reservationsAndTriggersAreReadFromTheirTables() {
    check(
        noClasses()
            .that()
            .doNotBelongToAnyOf(
                ClusterState.class, StateCodec.class, ClusterFacts.class, ClusterFactsCodec.class)
            .should()
            .callMethod(ClusterFacts.class, "reservations")
            .orShould()
            .callMethod(ClusterFacts.class, "triggers"));
  }

  @Test
  void onlyTheEdgesCallApply() {
    Set<String> callers =
        Set.of(
            "baton.controller.apply",
            "baton.controller.forecast",
            "baton.controller.journal",
            "baton.controller.leader",
            "baton.controller.machine",
            "baton.controller.report",
            "baton.controller.rpc",
            "baton.controller.dispatch",
            "baton.controller.access",
            "baton.controller.startup",
            "baton.controller.monitoring",
            "baton.controller.web.events",
            "baton.controller.main");
    check(
        ArchRuleDefinition.classes()
            .that()
            .resideInAPackage("baton.controller.apply..")
            .should()
            .onlyHaveDependentClassesThat(
                DescribedPredicate.describe(
                    "are edges",
                    (JavaClass other) ->
                        callers.stream().anyMatch(other.getPackageName()::startsWith))));
  }

  private static void check(ArchRule rule) {
    rule.allowEmptyShould(false).check(CLASSES);
  }
}
