package baton.controller.web.jobs;

import java.util.Map;

/**
 * One line of the queue: a job, or a whole array. What does not apply is null. Times are epoch
 * seconds. An array's row shows the size and times of one task ({@link
 * baton.controller.rules.job.ArrayLead}).
 *
 * @param id as Slurm's commands accept it, such as {@code 7}, {@code 7_3} or {@code 7_[4-9]}
 * @param own whether the job belongs to the viewer
 * @param state as squeue prints it, such as {@code RUNNING}
 * @param reason why the job waits or failed, as squeue prints it
 * @param gres the generic resources that the job holds or asks for, such as {@code gpu:2}
 * @param expectedStart the scheduler's estimate for a pending job
 * @param endTime when the job ended, or when it will reach its time limit
 * @param timeLimitSeconds null if there is no limit
 * @param tasks for an array, the number of its tasks in each state
 */
public record JobRow(
    String id,
    String name,
    String user,
    boolean own,
    String account,
    String partition,
    String qos,
    String state,
    String reason,
    long priority,
    long nodes,
    long cpus,
    long memoryMib,
    String gres,
    String nodeList,
    long submitTime,
    Long startTime,
    Long expectedStart,
    Long endTime,
    long elapsedSeconds,
    Long timeLimitSeconds,
    Integer exitCode,
    Integer signal,
    Map<String, Long> tasks) {}
