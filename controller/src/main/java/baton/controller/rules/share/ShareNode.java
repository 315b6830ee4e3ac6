package baton.controller.rules.share;

import baton.controller.model.Association;
import baton.controller.model.Usage;
import java.util.ArrayList;
import java.util.List;

/** An association in the tree of all, with its part of what is shared and of what was used. */
public final class ShareNode {
  /** Shares of those who have what the account above has. */
  static final long PARENTS = 0x7fffffff;

  private final Association association;

  /** The one above, and the next above that has shares of its own; null for the root. */
  private ShareNode parent;

  private ShareNode sharer;

  /**
   * Those below, and those who share what this one has: not the same where one has the parent's.
   */
  private final List<ShareNode> children = new ArrayList<>();

  private final List<ShareNode> sharing = new ArrayList<>();

  Usage used = Usage.DEFAULT;
  long levelShares;
  double shares;
  double usage;
  double effective;
  double level;
  double factor;

  ShareNode(Association association) {
    this.association = association;
  }

  void below(ShareNode above) {
    parent = above;
    above.children.add(this);
  }

  void shareFrom(ShareNode above) {
    sharer = above;
    above.sharing.add(this);
  }

  public Association association() {
    return association;
  }

  public boolean isUser() {
    return association.user() != null;
  }

  boolean hasParentsShares() {
    return association.shares() == PARENTS;
  }

  /** The account above; null for the root. */
  public ShareNode parent() {
    return parent;
  }

  ShareNode sharer() {
    return sharer;
  }

  List<ShareNode> children() {
    return children;
  }

  List<ShareNode> sharing() {
    return sharing;
  }

  /** What its jobs used, and those of all below. */
  public Usage used() {
    return used;
  }

  /** The shares of all that it shares with, its own among them. */
  public long siblingsShares() {
    return levelShares;
  }

  /** Its part of the shares, 0 to 1. */
  public double shares() {
    return shares;
  }

  /** Its part of what the cluster's jobs used, 0 to 1. */
  public double usage() {
    return usage;
  }

  /** The same with what those beside it used weighed in. */
  public double effective() {
    return effective;
  }

  /** How well it is served beside its siblings: below 1 if it had more than its part. */
  public double level() {
    return level;
  }

  /** What fair share counts in the priority of its jobs, 0 to 1. */
  public double factor() {
    return factor;
  }
}
