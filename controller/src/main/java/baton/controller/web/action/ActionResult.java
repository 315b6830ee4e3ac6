package baton.controller.web.action;

import java.util.List;

/**
 * The answer to an action that changed at least one job.
 *
 * @param job as the request named it
 * @param action {@code cancel}, {@code hold} or {@code release}
 * @param refused the tasks of an array that it did not change
 */
public record ActionResult(String job, String action, List<Refusal> refused) {
  /**
   * Why Slurm's rules refuse an action.
   *
   * @param job the job or tasks, such as {@code 7_3-5}
   * @param error a sentence for the user
   * @param code Slurm's name for the error, such as {@code ESLURM_ACCESS_DENIED}
   */
  public record Refusal(String job, String error, String code) {}
}
