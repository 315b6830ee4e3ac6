package baton.controller.rules.gres;

import baton.controller.model.JobRequest;
import baton.controller.model.StepRequest;
import baton.protocol.type.Release;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a step asks for of generic resources: what srun says, or else what its job asked for.
 *
 * <p>Source of the behaviour: 22.05-26.05 step_mgr.c.
 */
public final class StepTres {
  private static final String GRES = "gres";
  private static final Pattern ZERO = Pattern.compile(".*:0+");
  private static final Pattern NONE_OF = Pattern.compile("gres[:/]([^:=]+)(?::[^:=]+)?[:=]0+");

  private StepTres() {}

  /** The request in the words of a release. */
  public static StepRequest inForm(Release release, StepRequest asked) {
    return new GresForm(release).of(asked);
  }

  /** The request with the texts that count. */
  public static StepRequest inForce(JobRequest job, StepRequest asked) {
    if ("none".equalsIgnoreCase(asked.tresPerNode())) {
      Predicate<String> others = item -> !item.startsWith(GRES);
      return with(
          asked,
          only(asked.tresPerStep(), others),
          null,
          only(asked.tresPerSocket(), others),
          only(asked.tresPerTask(), others));
    }
    boolean says =
        Stream.of(
                asked.tresPerStep(),
                asked.tresPerNode(),
                asked.tresPerSocket(),
                asked.tresPerTask())
            .anyMatch(text -> text != null && text.contains(GRES));
    if (!says) {
      return with(
          asked, job.tresPerJob(), job.tresPerNode(), job.tresPerSocket(), job.tresPerTask());
    }
    return withOnly(asked, item -> !ZERO.matcher(item).matches());
  }

  /** Without what it asks for none of: a count of 0 would stand for all that its job holds. */
  public static StepRequest withoutZeros(StepRequest asked) {
    return withOnly(asked, item -> !NONE_OF.matcher(item).matches());
  }

  private static StepRequest withOnly(StepRequest asked, Predicate<String> kept) {
    return with(
        asked,
        only(asked.tresPerStep(), kept),
        only(asked.tresPerNode(), kept),
        only(asked.tresPerSocket(), kept),
        only(asked.tresPerTask(), kept));
  }

  private static StepRequest with(
      StepRequest asked, String perStep, String perNode, String perSocket, String perTask) {
    return asked.toBuilder()
        .tresPerStep(perStep)
        .tresPerNode(perNode)
        .tresPerSocket(perSocket)
        .tresPerTask(perTask)
        .build();
  }

  private static String only(String text, Predicate<String> kept) {
    if (text == null) {
      return null;
    }
    String rest = Arrays.stream(text.split(",", -1)).filter(kept).collect(Collectors.joining(","));
    return rest.isEmpty() ? null : rest;
  }
}
