package baton.controller.rpc.handler;

import baton.controller.model.JobRequest;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Users and groups as this host knows them. */
public interface Identities {
  /**
   * A user as the passwd and group data bases have him.
   *
   * @param name the login name
   * @param groupName the group's name; null for a group that nobody knows
   * @param text what a job's credential tells of him, in the form of {@code JobRequest.identity}
   */
  record Identity(String name, String groupName, String text) {
    /** Names the owner of a job to be submitted. */
    public void into(JobRequest.Builder request) {
      request.userName(name).groupName(groupName).identity(text);
    }
  }

  /** Looks a user up; empty if nobody has that id. Never blocks; any thread. */
  CompletionStage<Optional<Identity>> of(Uid uid, Gid gid);

  /** Those of the names, or numbers, that no user has. Never blocks; any thread. */
  CompletionStage<List<String>> strangers(List<String> users);

  /** The ids of the users in any of these groups. Never blocks; any thread. */
  CompletionStage<List<Long>> members(List<String> groups);

  /**
   * The names of a user's groups. A recent answer is complete at once. Never blocks; any thread.
   */
  CompletionStage<Set<String>> groupNames(Uid uid, Gid gid);

  /** The last result of {@link #groupNames}; empty if there was none. Any thread. */
  Set<String> lastGroupNames(Uid uid, Gid gid);

  /** The ids of these groups. Never blocks; any thread. */
  CompletionStage<List<Long>> groupIds(List<String> groups);
}
