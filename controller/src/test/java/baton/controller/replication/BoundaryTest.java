package baton.controller.replication;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Libraries stay in the one package that hides each (ADR 0020, ADR 0022). */
final class BoundaryTest {
  /** What replicates any state: all but the controllers' own transport and how a group forms. */
  private static final String[] ADAPTER = {
    "baton.controller.replication",
    "baton.controller.replication.group",
    "baton.controller.replication.leadership",
    "baton.controller.replication.proposal",
    "baton.controller.replication.state",
    "baton.controller.replication.storage",
    "baton.controller.snapshot",
  };

  private static final JavaClasses CONTROLLER =
      new ClassFileImporter()
          .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
          .importPackages("baton.controller");

  @Test
  void ratisStaysInReplication() {
    onlyIn("org.apache.ratis..", "baton.controller.replication..").check(CONTROLLER);
  }

  @Test
  void connectionsStayInTheTransport() {
    for (String connections : List.of("io.netty.channel..", "io.netty.handler..")) {
      onlyIn(
              connections,
              "baton.controller.http",
              "baton.controller.web.tls",
              "baton.controller.replication.peer",
              "baton.controller.replication.control",
              "baton.controller.replication.identity")
          .check(CONTROLLER);
    }
  }

  @Test
  void pcollectionsStaysInCollection() {
    onlyIn("org.pcollections..", "baton.controller.model.collection").check(CONTROLLER);
  }

  @Test
  void theRulesFindSomething() {
    assertFalse(CONTROLLER.isEmpty());
    assertThrows(
        AssertionError.class, () -> onlyIn("org.apache.ratis..", "nowhere").check(CONTROLLER));
    assertThrows(
        AssertionError.class, () -> onlyIn("org.pcollections..", "nowhere").check(CONTROLLER));
  }

  @Test
  void theAdapterKnowsNothingOfJobs() {
    classes()
        .that()
        .resideInAnyPackage(ADAPTER)
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "baton.controller.replication",
            "baton.controller.replication.group",
            "baton.controller.replication.leadership",
            "baton.controller.replication.proposal",
            "baton.controller.replication.state",
            "baton.controller.replication.storage",
            "baton.controller.snapshot",
            "baton.controller.clock",
            "baton.controller.fault",
            "baton.controller.model",
            "baton.controller.model.machine",
            "java..",
            "org.slf4j..",
            "org.apache.ratis..")
        .check(CONTROLLER);
    noClasses()
        .that()
        .resideInAnyPackage(ADAPTER)
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName("baton.controller.model.ClusterState")
        .check(CONTROLLER);
  }

  private static ArchRule onlyIn(String library, String... homes) {
    return noClasses()
        .that()
        .resideOutsideOfPackages(homes)
        .should()
        .dependOnClassesThat()
        .resideInAPackage(library);
  }
}
