package baton.controller.apply.submission;

import baton.controller.apply.change.Change;
import baton.controller.apply.change.SubmissionRule;
import baton.controller.model.JobRequest;
import baton.controller.model.NodeGroups;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.fit.BatchFeatures;
import baton.controller.rules.fit.Constraints;
import baton.controller.rules.fit.FeatureRequest;
import baton.controller.rules.node.ChangeableFeatures;
import baton.controller.rules.setting.SchedulerParameters;
import baton.protocol.error.SlurmError;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.Set;

/** Validates the features in {@code --constraint}, {@code --prefer} and {@code --batch}. */
public final class FeatureCheck {
  private FeatureCheck() {}

  static boolean hasValidBatchFeatures(Change change, JobRequest request) {
    if (request.prefer() == null
        || !change.follows(SubmissionRule.BATCH_FEATURES_MATCH_EACH_LIST)) {
      return BatchFeatures.areValid(request, request.features(), features(change));
    }
    return !omitsBatchFeatures(change, request, request.features())
        && !omitsBatchFeatures(change, request, request.prefer());
  }

  /** True if a constraint or preference is given, and lacks what {@code --batch} names. */
  public static boolean omitsBatchFeatures(Change change, JobRequest request, String list) {
    return list != null
        && request.batchFeatures() != null
        && change.follows(SubmissionRule.BATCH_FEATURES_MATCH_EACH_LIST)
        && !BatchFeatures.areValid(request, list, features(change));
  }

  static boolean checksFeaturesFirst(Change change) {
    return change.follows(SubmissionRule.CHECKS_KEEP_SLURMS_ORDER)
        && Behaviour.FEATURES_ARE_CHECKED_FIRST.in(EmulatedRelease.of(change.config()));
  }

  /** Even a release that checks features last applies the rules of helpers.conf first. */
  public static SlurmError changeableFeatures(Change change, String features, String prefer) {
    if (FeatureRequest.hasInvalidCombination(change.config(), Constraints.normal(features))) {
      return SlurmError.ESLURM_INVALID_FEATURE;
    }
    return FeatureRequest.hasInvalidCombination(change.config(), Constraints.normal(prefer))
        ? SlurmError.ESLURM_INVALID_PREFER
        : null;
  }

  static SlurmError constraints(Change change, JobRequest request) {
    if (request.features() == null && request.prefer() == null) {
      return null;
    }
    Set<String> known = features(change);
    Release release = EmulatedRelease.of(change.config());
    SlurmError refusal =
        refusal(change, request.features(), ignoresConstraint(change) ? null : known);
    if (refusal != null) {
      return refusal;
    }
    Set<String> judged = ignoresPreference(change) ? null : known;
    refusal =
        lacksOperator(change, request.prefer())
            ? SlurmError.ESLURM_INVALID_PREFER
            : Constraints.refusalOfPreference(request.prefer(), judged, release);
    if (FeatureRequest.isForbidden(change.state(), request.features(), request.userId())) {
      return SlurmError.ESLURM_INVALID_FEATURE;
    }
    return refusal == null
            && FeatureRequest.isForbidden(change.state(), request.prefer(), request.userId())
        ? SlurmError.ESLURM_INVALID_PREFER
        : refusal;
  }

  /**
   * Why the emulated release refuses an expression; null if it does not.
   *
   * @param known the features that some node has; null if that does not matter
   */
  public static SlurmError refusal(Change change, String expression, Set<String> known) {
    return lacksOperator(change, expression)
        ? SlurmError.ESLURM_INVALID_FEATURE
        : Constraints.refusal(expression, known, EmulatedRelease.of(change.config()));
  }

  private static boolean lacksOperator(Change change, String expression) {
    if (!Constraints.lacksOperator(expression)) {
      return false;
    }
    Behaviour strict =
        change.follows(SubmissionRule.CONSTRAINTS_NEED_THEIR_OPERATORS)
            ? Behaviour.OPERATORS_FOLLOW_BRACKETS
            : Behaviour.OPERATORS_FOLLOW_BRACKETS_IN_OLD_LOGS;
    return strict.in(EmulatedRelease.of(change.config()));
  }

  /** True if only the syntax of {@code --constraint} is checked. */
  public static boolean ignoresConstraint(Change change) {
    return Constraints.areUnchecked(change.config())
        && change.follows(SubmissionRule.VALIDATION_MAY_BE_RELAXED);
  }

  /** SchedulerParameters=ignore_prefer_validation: what no node has can be preferred. */
  public static boolean ignoresPreference(Change change) {
    return SchedulerParameters.IGNORE_PREFER_VALIDATION.in(change.config());
  }

  /** The features that some node has, in force or not, or that the configuration defines. */
  public static Set<String> features(Change change) {
    NodeGroups groups = change.state().groups();
    return change.follows(SubmissionRule.DEFINED_FEATURES_STAY_KNOWN)
        ? ChangeableFeatures.addedTo(change.config(), groups.knownFeatures().keys())
        : groups.features().keys();
  }
}
