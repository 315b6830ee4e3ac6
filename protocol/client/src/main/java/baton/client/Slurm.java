package baton.client;

import baton.protocol.error.SlurmError;
import baton.protocol.message.JobIdMessage;
import baton.protocol.message.JobInfoRequest;
import baton.protocol.message.JobInfoResponse;
import baton.protocol.message.JobStepKill;
import baton.protocol.message.JobUserIdMessage;
import baton.protocol.message.MessageType;
import baton.protocol.message.NodeInfoRequest;
import baton.protocol.message.NodeInfoResponse;
import baton.protocol.message.PartitionInfoRequest;
import baton.protocol.message.PartitionInfoResponse;
import baton.protocol.message.SubmitBatchJobResponse;
import baton.protocol.net.client.Replied;
import baton.protocol.net.frame.Message;
import baton.protocol.type.Uid;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A Slurm cluster. One instance serves any number of threads, and its methods block.
 *
 * <pre>{@code
 * try (Slurm slurm = Slurm.connect()) {
 *   JobId id = slurm.submit(BatchJob.command("hostname").name("hello").build());
 *   System.out.println(slurm.await(id).state());
 * }
 * }</pre>
 *
 * <p>A call goes to the next controller if one is down or stands by. A submission or an update is
 * never sent again once it may have arrived: see {@link OutcomeUnknownException}. It may also have
 * taken effect if its thread is interrupted.
 */
public final class Slurm implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(Slurm.class.getName());
  private static final int SHOW_HIDDEN = 0x1;
  private static final int SIGKILL = 9;

  /** Longer than a restart of munged, or a change of keys on all hosts. */
  private static final Duration REJECTIONS_PASS_WITHIN = Duration.ofMinutes(10);

  private final Controllers controllers;
  private final SubmittedArrays submitted = new SubmittedArrays();

  Slurm(Controllers controllers) {
    this.controllers = controllers;
  }

  /**
   * Connects to the cluster that Slurm's commands would use on this host.
   *
   * @return the cluster, which the caller closes
   * @throws SlurmException if there is no usable slurm.conf, or no controller accepts the caller
   * @throws InterruptedException if the thread is interrupted
   * @see Connector
   */
  public static Slurm connect() throws SlurmException, InterruptedException {
    return connector().connect();
  }

  /**
   * Connects to the cluster that a file describes.
   *
   * @param slurmConf the cluster's slurm.conf
   * @return the cluster, which the caller closes
   * @throws SlurmException if the file is not usable, or no controller accepts the caller
   * @throws InterruptedException if the thread is interrupted
   */
  public static Slurm connect(Path slurmConf) throws SlurmException, InterruptedException {
    return connector().slurmConf(slurmConf).connect();
  }

  /** {@return a connector, for tokens, timeouts and hosts without a slurm.conf} */
  public static Connector connector() {
    return new Connector(System.getenv());
  }

  /** {@return the release that the controller was last spoken to in, such as {@code 24.11}} */
  public String release() {
    return facts().release().label();
  }

  /**
   * Submits a job, as {@code sbatch} does. A message from the site's job_submit plugin goes to the
   * {@link System.Logger} of this class. A full queue is tried again ({@link Connector#retryFor}).
   *
   * @param job what to run
   * @return the id of the job or array
   * @throws RefusedException if the controller refuses the job
   * @throws OutcomeUnknownException if the job may have been accepted
   * @throws SlurmException if no controller is available
   * @throws InterruptedException if the thread is interrupted
   */
  public JobId submit(BatchJob job) throws SlurmException, InterruptedException {
    AtomicReference<Deadline> firstForgotten = new AtomicReference<>();
    Replied reply =
        controllers.submit(facts -> {
          firstForgotten.set(facts.firstForgotten());
          return new Message(MessageType.REQUEST_SUBMIT_BATCH_JOB, JobDescriptions.of(job, facts));
        });
    Replies.requireSuccess(reply);
    if (!(reply.body() instanceof SubmitBatchJobResponse accepted)) {
      throw new OutcomeUnknownException("the controller answered with " + reply.type());
    }
    JobId id = JobId.of(accepted.jobId().value());
    job.option(SbatchOption.ARRAY)
        .ifPresent(indexes -> submitted.add(id, indexes, firstForgotten.get()));
    WireValues.text(accepted.jobSubmitUserMessage())
        .ifPresent(note -> LOG.log(System.Logger.Level.WARNING, "job " + id + ": " + note));
    return id;
  }

  /**
   * Lists the jobs that the caller may see. Ended jobs stay for MinJobAge seconds. The pending
   * tasks of an array are one entry. Like {@code squeue}, it omits hidden partitions, even the
   * caller's own jobs there: {@link #jobsOfUser} and {@link #jobs(JobId)} find those.
   *
   * @return the jobs, in the controller's order
   * @throws SlurmException if no controller answers, or it refuses
   * @throws InterruptedException if the thread is interrupted
   */
  public List<Job> jobs() throws SlurmException, InterruptedException {
    return askForJobs(MessageType.REQUEST_JOB_INFO, JobInfoRequest.DEFAULT);
  }

  /**
   * Lists one user's jobs, which costs the controller less than listing all.
   *
   * @param uid the user's number
   * @return the jobs, in the controller's order
   * @throws SlurmException if no controller answers, or it refuses
   * @throws InterruptedException if the thread is interrupted
   */
  public List<Job> jobsOfUser(long uid) throws SlurmException, InterruptedException {
    return askForJobs(
        MessageType.REQUEST_JOB_USER_INFO,
        JobUserIdMessage.builder().userId(Uid.of(uid)).showFlags(SHOW_HIDDEN).build());
  }

  /**
   * Lists what an id stands for: one job, task or component, all tasks of an array, or all
   * components of a heterogeneous job.
   *
   * @param id the id
   * @return the jobs; empty if the controller has forgotten them, or does not show them
   * @throws SlurmException if no controller answers, or it refuses
   * @throws InterruptedException if the thread is interrupted
   */
  public List<Job> jobs(JobId id) throws SlurmException, InterruptedException {
    return jobsIn(controllers.ask(questionAbout(id)), id);
  }

  /** As {@link #jobs(JobId)}, but tries each controller only once. */
  List<Job> poll(JobId id) throws SlurmException, InterruptedException {
    return jobsIn(controllers.poll(questionAbout(id)), id);
  }

  ControllerFacts facts() {
    return controllers.lastFacts();
  }

  BitSet dueTasks(JobId array) {
    return submitted.dueTasks(array);
  }

  private static Message questionAbout(JobId id) {
    JobIdMessage question =
        JobIdMessage.builder()
            .jobId(baton.protocol.type.JobId.of(id.number()))
            .showFlags(SHOW_HIDDEN)
            .build();
    return new Message(MessageType.REQUEST_JOB_INFO_SINGLE, question);
  }

  private static List<Job> jobsIn(Replied reply) throws SlurmException {
    return Replies.body(reply, JobInfoResponse.class).jobs().stream().map(Job::new).toList();
  }

  private static List<Job> jobsIn(Replied reply, JobId id) throws SlurmException {
    try {
      return jobsIn(reply).stream().flatMap(job -> job.narrowedTo(id).stream()).toList();
    } catch (RefusedException refused) {
      if (refused.is(SlurmError.ESLURM_INVALID_JOB_ID)) {
        return List.of();
      }
      throw refused;
    }
  }

  /**
   * Looks one job up. For a whole array, that is an entry that has not ended, if there is one.
   *
   * @param id the id
   * @return the job; empty if the controller has forgotten it, or does not show it
   * @throws SlurmException if no controller answers, or it refuses
   * @throws InterruptedException if the thread is interrupted
   */
  public Optional<Job> job(JobId id) throws SlurmException, InterruptedException {
    return jobs(id).stream().min(JobWait.MOST_TELLING);
  }

  /**
   * Waits until a job has ended for good, however long that takes.
   *
   * @param id a job, a task, a component, or a whole array
   * @return the job; of an array, a task that did not complete, if one was seen
   * @throws SlurmException if the controller does not know the job, or refuses the caller
   * @throws InterruptedException if the thread is interrupted
   * @see #await(JobId, Duration)
   */
  public Job await(JobId id) throws SlurmException, InterruptedException {
    return new JobWait(this, id, REJECTIONS_PASS_WITHIN).within(Deadline.never()).orElseThrow();
  }

  /**
   * Waits until a job has ended for good. It asks less and less often, down to every ten seconds,
   * and keeps waiting while no controller answers. It gives up after ten minutes in which its
   * credential is rejected. A requeued job has not ended.
   *
   * @param id a job, a task, a component, or a whole array
   * @param timeout how long to wait; the job is not cancelled afterwards
   * @return the job; of an array, a task that did not complete, if one was seen
   * @throws TimeoutException if the job has not been seen to end in time; an outage is its cause
   * @throws SlurmException if the controller does not know the job, or refuses the caller
   * @throws InterruptedException if the thread is interrupted
   */
  public Job await(JobId id, Duration timeout)
      throws SlurmException, InterruptedException, TimeoutException {
    JobWait wait = new JobWait(this, id, REJECTIONS_PASS_WITHIN);
    return wait.within(Deadline.after(timeout)).orElseThrow(() -> wait.timedOut(timeout));
  }

  /**
   * Cancels a job, as {@code scancel} does. A job that has already ended is no error, until the
   * controller has forgotten it (MinJobAge). Cancelling a heterogeneous job's first component ends
   * all of them. A job that cannot be cancelled yet is tried again ({@link Connector#retryFor}).
   *
   * @param id a job, a task, a component, or a whole array with its running tasks
   * @throws RefusedException if the controller does not know the job, which scancel passes over
   * @throws SlurmException if no controller answers, or it refuses
   * @throws InterruptedException if the thread is interrupted
   */
  public void cancel(JobId id) throws SlurmException, InterruptedException {
    JobStepKill kill = JobStepKill.builder().jobIdString(id.toString()).signal(SIGKILL).build();
    Replies.requireSuccess(
        controllers.cancel(new Message(MessageType.REQUEST_KILL_JOB, kill)),
        SlurmError.ESLURM_ALREADY_DONE);
  }

  /**
   * Changes a job, as {@code scontrol update} does. If only some tasks of an array refuse the
   * change, the others keep it.
   *
   * @param id a job, a task, a component, or a whole array
   * @param update what changes
   * @throws OutcomeUnknownException if the change may have been made
   * @throws SlurmException if no controller is available, or it refuses
   * @throws InterruptedException if the thread is interrupted
   */
  public void update(JobId id, JobUpdate update) throws SlurmException, InterruptedException {
    Replies.requireSuccess(
        controllers.askOnce(facts ->
            new Message(
                MessageType.REQUEST_UPDATE_JOB, JobDescriptions.of(id, update, facts.release()))));
  }

  /**
   * Lists the nodes that the caller may see, without those that are only in hidden partitions.
   *
   * @return the nodes, in the controller's order
   * @throws SlurmException if no controller answers, or it refuses
   * @throws InterruptedException if the thread is interrupted
   */
  public List<Node> nodes() throws SlurmException, InterruptedException {
    Replied reply =
        controllers.ask(new Message(MessageType.REQUEST_NODE_INFO, NodeInfoRequest.DEFAULT));
    // A hidden node keeps its place in the list, without a name.
    return Replies.body(reply, NodeInfoResponse.class).nodes().stream()
        .filter(node -> node.nodeName() != null)
        .map(Node::new)
        .toList();
  }

  /**
   * Lists the partitions that the caller may see, without hidden ones.
   *
   * @return the partitions, in the controller's order
   * @throws SlurmException if no controller answers, or it refuses
   * @throws InterruptedException if the thread is interrupted
   */
  public List<Partition> partitions() throws SlurmException, InterruptedException {
    Replied reply =
        controllers.ask(
            new Message(MessageType.REQUEST_PARTITION_INFO, PartitionInfoRequest.DEFAULT));
    return Replies.body(reply, PartitionInfoResponse.class).partitions().stream()
        .map(Partition::new)
        .toList();
  }

  private List<Job> askForJobs(MessageType type, Object question)
      throws SlurmException, InterruptedException {
    return jobsIn(controllers.ask(new Message(type, question)));
  }

  /** Stops the client's threads. Calls under way fail, and jobs keep running. */
  @Override
  public void close() {
    controllers.close();
  }
}
