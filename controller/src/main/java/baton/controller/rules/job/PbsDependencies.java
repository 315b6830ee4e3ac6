package baton.controller.rules.job;

import baton.protocol.type.JobId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A dependency text under job_submit/pbs, where {@code beforeok:12} makes job 12 wait for this one.
 *
 * @param own what the job itself waits for; null for nothing
 */
public record PbsDependencies(String own, List<Successor> successors) {
  private static final Map<String, String> REVERSED =
      Map.of(
          "before",
          "after",
          "beforeany",
          "afterany",
          "beforenotok",
          "afternotok",
          "beforeok",
          "afterok");

  /**
   * A job that is to wait.
   *
   * @param type of its new condition, such as {@code afterok}
   */
  public record Successor(JobId job, String type) {}

  /** As in slurmctld, a {@code before} term of an unknown type or without a job id is dropped. */
  public static PbsDependencies of(String text) {
    if (text == null || !text.contains("before")) {
      return new PbsDependencies(text, List.of());
    }
    List<String> own = new ArrayList<>();
    List<Successor> successors = new ArrayList<>();
    for (String term : text.split(",", -1)) {
      String[] words = term.split(":", -1);
      String type = REVERSED.get(words[0]);
      if (!term.startsWith("before")) {
        own.add(term);
      }
      for (int i = 1; type != null && i < words.length; i++) {
        if (words[i].matches("[0-9]{1,9}")) {
          successors.add(new Successor(JobId.of(Long.parseLong(words[i])), type));
        }
      }
    }
    return new PbsDependencies(own.isEmpty() ? null : String.join(",", own), successors);
  }
}
