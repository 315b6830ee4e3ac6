package baton.controller.dispatch.script;

import java.util.List;

/**
 * What MailProg is given: {@code -s SUBJECT ADDRESS}, both in users' words. It runs as SlurmUser,
 * who owns the cluster's keys, and must not be told by a user what to do.
 */
final class MailArguments {
  private MailArguments() {}

  /** False where the program would take the address for an option. */
  static boolean haveAddress(List<String> owed) {
    return !owed.isEmpty() && !owed.getLast().startsWith("-");
  }

  /** The same without line breaks and their like, with which a subject could bring headers. */
  static List<String> safe(List<String> owed) {
    return owed.stream().map(text -> text.replaceAll("\\p{Cntrl}+", " ")).toList();
  }
}
