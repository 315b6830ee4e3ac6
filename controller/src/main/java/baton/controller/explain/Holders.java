package baton.controller.explain;

import baton.controller.model.Job;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.rules.job.JobWords;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/** Whose running jobs hold something, as far as the viewer may see them. */
record Holders(List<Condition.Share> largest, List<String> lines) {
  static final Holders NONE = new Holders(List.of(), List.of());

  /**
   * Sums up by user.
   *
   * @param amount what a job holds; 0 for nothing
   * @param words an amount with its unit
   */
  static Holders of(Inquiry inquiry, ToLongFunction<Job> amount, LongFunction<String> words) {
    boolean onlyOwn = inquiry.hides(PrivateDataFlag.USAGE) || inquiry.hides(PrivateDataFlag.USERS);
    Map<String, List<Job>> byUser =
        inquiry.running().stream()
            .filter(job -> (!onlyOwn || inquiry.isOwn(job)) && amount.applyAsLong(job) > 0)
            .collect(Collectors.groupingBy(JobWords::user, TreeMap::new, Collectors.toList()));
    List<Condition.Share> shares = new ArrayList<>();
    byUser.forEach((user, jobs) ->
        shares.add(
            new Condition.Share(
                user,
                jobs.stream().mapToLong(amount).sum(),
                jobs.size(),
                jobs.stream().limit(Words.MOST_LISTED).map(Words::id).toList())));
    shares.sort(Comparator.comparingLong(Condition.Share::amount).reversed());
    return new Holders(
        shares.stream().limit(Words.MOST_LISTED).toList(),
        Words.some(shares.stream().map(share -> line(share, words)), shares.size()));
  }

  private static String line(Condition.Share share, LongFunction<String> words) {
    return "%s has %s (%s %s)"
        .formatted(
            share.user(),
            words.apply(share.amount()),
            share.jobCount() == 1 ? "job" : "jobs",
            String.join(", ", Words.some(share.jobs().stream(), share.jobCount())));
  }
}
