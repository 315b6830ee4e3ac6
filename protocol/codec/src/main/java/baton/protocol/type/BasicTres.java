package baton.protocol.type;

import java.util.List;

/** The trackable resources that every cluster counts, with or without accounting. */
public final class BasicTres {
  /** In the order of their numbers, which begin with 1. */
  public static final List<String> NAMES =
      List.of("cpu", "mem", "energy", "node", "billing", "fs/disk", "vmem", "pages");

  private BasicTres() {}
}
