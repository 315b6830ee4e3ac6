package baton.controller.conf;

import baton.protocol.type.Uid;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;

/** Where user names of slurm.conf become ids. */
public interface UserLookup {
  /**
   * The id of that user; empty if there is none.
   *
   * @throws NameServiceFailure if nobody can tell
   */
  OptionalLong uid(String name);

  /**
   * The ids of many users, without those that there are not.
   *
   * @throws NameServiceFailure if nobody can tell
   */
  default Map<String, Long> uids(Collection<String> names) {
    Map<String, Long> ids = new HashMap<>();
    names.forEach(name -> uid(name).ifPresent(id -> ids.put(name, id)));
    return ids;
  }

  /** The names of these users, as far as they can be told. */
  default Map<Uid, String> names(Collection<Uid> users) {
    return Map.of();
  }
}
