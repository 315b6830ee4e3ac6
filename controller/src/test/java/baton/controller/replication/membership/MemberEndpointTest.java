package baton.controller.replication.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.replication.control.ControlField;
import baton.controller.replication.group.GroupMember;
import baton.controller.replication.group.GroupView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class MemberEndpointTest {
  private static final List<String> ALL =
      List.of(
          ControlField.STATUS,
          ControlField.ADD,
          ControlField.REMOVE,
          ControlField.TRANSFER,
          ControlField.ROTATE,
          ControlField.REPLACE_AUTHORITY,
          ControlField.RENEW,
          ControlField.JOIN,
          ControlField.ADMIT,
          ControlField.REPLACE,
          ControlField.STAND,
          ControlField.MACHINE);

  private final GroupView view =
      new GroupView("a.1", Optional.of("a.1"), 1, 1, 1, List.of(new GroupMember("a.1", "", 1, 0)));

  private Set<String> open(Optional<String> member) {
    Set<String> open = new TreeSet<>(ALL);
    open.removeIf(operation -> MemberEndpoint.isClosed(view, member, operation));
    return open;
  }

  /** Its certificate is good until it ends; the name on it says that it is none of them. */
  @Test
  void aControllerThatWasRemovedMayOnlyAskToComeBack() {
    assertEquals(
        Set.of(ControlField.ADMIT, ControlField.REPLACE, ControlField.STAND),
        open(Optional.of("b.1")));
  }

  @Test
  void membersAndAdministratorsMayAskAll() {
    assertEquals(Set.copyOf(ALL), open(Optional.of("a.1")));
    assertEquals(Set.copyOf(ALL), open(Optional.empty()));
  }
}
