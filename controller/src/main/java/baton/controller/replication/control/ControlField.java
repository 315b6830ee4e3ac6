package baton.controller.replication.control;

/** Names and words that are used at the control endpoint. */
public final class ControlField {
  static final String NONCE = "nonce";
  static final String REQUEST = "request";
  static final String ANSWER = "answer";

  /** What is asked: one of the words below. */
  public static final String OPERATION = "operation";

  /** Who are you? Answered by a controller that belongs to no group yet, too. */
  public static final String PROBE = "probe";

  /** From a member: can you answer clients now? */
  public static final String CURRENT = "current";

  /** In the answer to {@link #CURRENT}: the leader's name. */
  public static final String LEADER = "leader";

  /** Give me a certificate. */
  public static final String JOIN = "join";

  /** I have a certificate and run: take me in. */
  public static final String ADMIT = "admit";

  /** My data is damaged: give me a certificate of another member, to take my place. */
  public static final String REPLACE = "replace";

  /** Am I a member still? */
  public static final String STAND = "stand";

  /** I am a member: give me the authority's key, and the authority. */
  public static final String AUTHORITY_KEY = "authority-key";

  /** From the leader: take the authority that it has, whose fingerprint this is. */
  public static final String TAKE_AUTHORITY = "take-authority";

  /** From the leader: all have that authority, and the one before counts no more. */
  public static final String SETTLE_AUTHORITY = "settle-authority";

  /** From an administrator: give the group another authority. */
  public static final String REPLACE_AUTHORITY = "replace-authority";

  /** The fingerprint of an authority; {@link #CHANGING} at its end. */
  public static final String AUTHORITY = "authority-fingerprint";

  /** While the authority before counts still. */
  public static final String CHANGING = "+";

  /** Take a new certificate yourself. */
  public static final String RENEW = "renew";

  public static final String STATUS = "status";
  public static final String ADD = "add";
  public static final String REMOVE = "remove";
  public static final String TRANSFER = "transfer";
  public static final String ROTATE = "rotate";

  /** {@link #DONE}, {@link #WAIT} or {@link #REFUSED}. */
  public static final String OUTCOME = "outcome";

  public static final String DONE = "done";

  /** Not now: try again. */
  public static final String WAIT = "wait";

  /** Not at all, and trying again does not help. */
  public static final String REFUSED = "refused";

  /** In an answer to wait: no member leads, and asking again does no harm. */
  static final String LEADERLESS = "leaderless";

  public static final String WHY = "why";
  public static final String ID = "id";
  public static final String ADDRESS = "address";
  public static final String TOKEN = "token";
  public static final String PEERS = "peers";

  /** Names that who asks had before, with commas between. */
  public static final String FORMERS = "formers";

  /** In the answer of one whose data is damaged, and that waits to be replaced. */
  public static final String DAMAGED = "damaged";

  /**
   * In the answer to a probe: the newest format of the log that the member knows. In a status: the
   * one in force.
   */
  public static final String FORMAT = "format";

  /** In a status: the version that the member announces, as 24.11.5; older ones say nothing. */
  public static final String SLURM_VERSION = "slurm-version";

  /**
   * In the answer to a probe: the voters that the member has noted; earlier versions say nothing.
   */
  public static final String VOTERS = "voters";

  /** In the answer to a probe: whether the member's disk has room; one of old says nothing. */
  public static final String ROOM = "room";

  /** In the answer to a probe: where slurm.conf there differs from what is in force; or nothing. */
  public static final String CONF = "slurm-conf-differs";

  /** In the answer to a probe: the time by the member's own clock, in milliseconds. */
  public static final String TIME = "time";

  /** In the answer to a probe: which process the member is; one of old says nothing. */
  public static final String PROCESS = "process";

  /** In the answer to {@link #STAND}: up to where the log is committed. */
  public static final String COMMITTED = "committed";

  /** In the answer to {@link #STAND}: the term. */
  public static final String TERM = "term";

  /** In the answer to {@link #STAND}: up to where who asks had acknowledged the log. */
  public static final String ACKNOWLEDGED = "acknowledged";

  /**
   * That munge vouches for a member, or one that was; put there by who was asked, whatever the
   * asker says.
   */
  public static final String VOUCHED = "vouched";

  public static final String KEY = "key";
  public static final String FORWARDED = "forwarded";
  public static final String STATE = "state";
  public static final String EMPTY = "empty";
  public static final String ALONE = "alone";
  public static final String MEMBER = "member";

  /** What machines ask, and what is asked about them, begins so. */
  public static final String MACHINE = "machine";

  /** Asked before the authority is replaced: can machines follow? */
  public static final String MACHINES_READY = "machines-ready";

  /** Asked when all members have another authority: seal secrets by its key. */
  public static final String MACHINES_SEAL = "machines-seal";

  /** What a machine asks, proven by its own key, begins so. */
  public static final String OF_MACHINE = "machine-";

  /** Whose key a machine proves itself by, and the code; put there by who was asked. */
  public static final String PROOF = "proof";

  /** What the code must be of, in hex; put there by who was asked. */
  public static final String DIGEST = "digest";

  /** Where a machine was seen to come from; put there by who was asked. */
  public static final String SEEN_AT = "seen-at";

  private ControlField() {}
}
