package baton.dist;

import baton.controller.model.machine.MachineName;
import baton.protocol.type.HostList;
import baton.protocol.type.HostListException;
import java.util.List;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Host names as an administrator gives them: {@code n1,n2} or {@code n[1-5]}. */
final class HostNames {
  private HostNames() {}

  static List<String> expand(CommandSpec spec, String text) {
    List<String> names;
    try {
      names = HostList.parse(text.strip()).hosts();
    } catch (HostListException e) {
      throw new ParameterException(spec.commandLine(), text + ": " + e.getMessage(), e);
    }
    for (String name : names) {
      if (!MachineName.isLegal(name)) {
        throw new ParameterException(
            spec.commandLine(), "expected a host name without a domain, not " + name);
      }
    }
    return names;
  }
}
