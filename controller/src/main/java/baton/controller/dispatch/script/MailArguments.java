package baton.controller.dispatch.script;

import java.util.List;
import java.util.regex.Pattern;

/**
 * What MailProg is given: {@code -s SUBJECT ADDRESS}, both in users' words. It runs as SlurmUser,
 * who owns the cluster's keys, and must not be told by a user what to do.
 */
final class MailArguments {
  /**
   * A mail program splits the address into recipients. It reads a leading - as an option, a leading
   * + or any / as a file, and | as a command. Slurm's smail also expanded patterns of file names.
   */
  private static final Pattern INSTRUCTION =
      Pattern.compile("(?:^|[,;\\s\\p{Cntrl}<(\"'\\\\])[-+]|[|/*?\\[]");

  private MailArguments() {}

  /** False where the program could take a recipient for an option, a file or a command. */
  static boolean haveAddress(List<String> owed) {
    return !owed.isEmpty() && !INSTRUCTION.matcher(owed.getLast()).find();
  }

  /** The same without line breaks and their like, with which a subject could bring headers. */
  static List<String> safe(List<String> owed) {
    return owed.stream().map(text -> text.replaceAll("\\p{Cntrl}+", " ")).toList();
  }
}
