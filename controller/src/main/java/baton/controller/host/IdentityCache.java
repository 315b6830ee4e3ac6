package baton.controller.host;

import baton.controller.clock.TimeSource;
import baton.controller.conf.SystemGroups;
import baton.controller.conf.SystemUsers;
import baton.controller.dispatch.credential.NameService;
import baton.controller.dispatch.names.LookUps;
import baton.controller.query.IdentityText;
import baton.controller.rpc.handler.Identities;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Users as jobs carry them, for handlers of clients' messages. Thread-safe. */
public final class IdentityCache implements Identities {
  private final LookUps<Key, Optional<Identity>> lookUps;
  private final LookUps<Key, Set<String>> groupNames;

  private record Key(Uid user, Gid group) {}

  /**
   * @param patience how long a client can wait for a look-up
   * @param executor where users are looked up, which may take long; it may refuse
   */
  public IdentityCache(
      NameService names, TimeSource time, Supplier<Duration> patience, Executor executor) {
    this.lookUps = new LookUps<>((key, before) -> find(names, key), time, patience, executor);
    this.groupNames =
        new LookUps<>((key, before) -> findGroups(names, key), time, patience, executor);
  }

  @Override
  public CompletionStage<Optional<Identity>> of(Uid uid, Gid gid) {
    return lookUps.of(new Key(uid, gid));
  }

  @Override
  public CompletionStage<List<Long>> members(List<String> groups) {
    return lookUps.ask(() -> new SystemGroups().members(groups));
  }

  @Override
  public CompletionStage<Set<String>> groupNames(Uid uid, Gid gid) {
    return groupNames.of(new Key(uid, gid));
  }

  @Override
  public Set<String> lastGroupNames(Uid uid, Gid gid) {
    return groupNames.last(new Key(uid, gid)).orElse(Set.of());
  }

  @Override
  public CompletionStage<List<Long>> groupIds(List<String> groups) {
    return lookUps.ask(() -> new SystemGroups().ids(groups));
  }

  @Override
  public CompletionStage<List<String>> strangers(List<String> users) {
    return lookUps.ask(() -> {
      Set<String> known = new SystemUsers().uids(users).keySet();
      return users.stream().filter(name -> !known.contains(name)).toList();
    });
  }

  private static Set<String> findGroups(NameService names, Key key) {
    baton.protocol.message.Identity user = names.identity(key.user(), key.group());
    return user.groupIds().stream()
        .mapToObj(id -> names.groupName(user, Gid.of(id)))
        .flatMap(Optional::stream)
        .collect(Collectors.toUnmodifiableSet());
  }

  private static Optional<Identity> find(NameService names, Key key) {
    baton.protocol.message.Identity found = names.identity(key.user(), key.group());
    return found.userName() == null
        ? Optional.empty()
        : Optional.of(
            new Identity(
                found.userName(),
                names.groupName(found, key.group()).orElse(null),
                IdentityText.of(found)));
  }
}
