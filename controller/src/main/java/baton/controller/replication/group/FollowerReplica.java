package baton.controller.replication.group;

/** A replica that is told what comes from its leader, beside the log. Thread-safe. */
public interface FollowerReplica {
  /** The leader says up to which index the log is committed. */
  void committed(long index);

  /** A piece of a snapshot has come; the state's directory is replaced when all of it has. */
  void arriving();

  /** All of a snapshot, or a piece of it, has come and could not be used. */
  void notInstalled(Throwable why);
}
