package baton.controller.machine;

import baton.controller.model.machine.Machine;
import java.security.PrivateKey;
import java.util.List;
import java.util.Optional;

/** What must be known of the group of controllers where machines are answered. Thread-safe. */
public interface GroupFacts {
  /** The term in which this controller leads. */
  long term();

  /** This controller's id. */
  String id();

  /** Where the controllers' control endpoint is, host:port. */
  List<String> addresses();

  /** SHA-256 of the authority, in hex; while it is replaced, of the one before. */
  String authority();

  /** Empty while this controller waits for it. */
  Optional<PrivateKey> authorityKey();

  /** The key of the authority before, while both count. */
  Optional<PrivateKey> formerKey();

  /** The id of the group's controller on that machine; empty if it has none. */
  Optional<String> memberOn(Machine machine);
}
