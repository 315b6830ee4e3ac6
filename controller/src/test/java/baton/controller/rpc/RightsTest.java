package baton.controller.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import baton.controller.command.AccountingChanged;
import baton.controller.command.Caller;
import baton.controller.command.Configure;
import baton.controller.command.CreateStep;
import baton.controller.command.SubmitJob;
import baton.controller.model.AccountingUser;
import baton.controller.model.Association;
import baton.controller.model.BlobId;
import baton.controller.model.ClusterConfig;
import baton.controller.model.CoordinatedAccount;
import baton.controller.model.JobRequest;
import baton.controller.model.Parameter;
import baton.controller.model.StepRequest;
import baton.controller.model.accounting.AssociationId;
import baton.controller.model.flag.PrivateDataFlag;
import baton.controller.scheduler.Budget;
import baton.controller.scheduler.Scheduler;
import baton.protocol.error.SlurmError;
import baton.protocol.message.CompleteJobAllocation;
import baton.protocol.message.ConfigRequest;
import baton.protocol.message.CrontabRequest;
import baton.protocol.message.CrontabUpdateRequest;
import baton.protocol.message.CrontabUpdateResponse;
import baton.protocol.message.JobAllocationInfoRequest;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobIdMessage;
import baton.protocol.message.JobNotify;
import baton.protocol.message.JobRequeue;
import baton.protocol.message.JobStepKill;
import baton.protocol.message.MessageType;
import baton.protocol.message.MessageType.Privilege;
import baton.protocol.message.NodeInfoRequest;
import baton.protocol.message.PartitionInfoRequest;
import baton.protocol.message.ReservationName;
import baton.protocol.message.ReservationRequest;
import baton.protocol.message.SelectedStep;
import baton.protocol.message.StatisticsRequest;
import baton.protocol.message.StepComplete;
import baton.protocol.message.StepId;
import baton.protocol.message.SuspendJob;
import baton.protocol.message.TopJob;
import baton.protocol.message.UpdateJobStep;
import baton.protocol.net.server.Answer;
import baton.protocol.type.Gid;
import baton.protocol.type.JobId;
import baton.protocol.type.NoVal;
import baton.protocol.type.Release;
import baton.protocol.type.Uid;
import baton.protocol.wire.Samples;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Who may do what, from the message to the rule that carries it out. The letters are those whom
 * slurmctld of that release lets: the Owner of job 1, who Leads his account, an oPerator and an
 * Administrator of slurmdbd, SlurmUser, Root; U is any other user.
 *
 * <p>Source: 22.05-26.05 src/slurmctld/{proc_req,job_mgr,step_mgr,reservation}.c.
 */
class RightsTest {
  private static final Instant NOW = Instant.ofEpochSecond(1_700_000_100);
  private static final Uid OWNER = Uid.of(2002);
  private static final JobId JOB = JobId.of(1);
  private static final Map<Character, Long> USERS =
      Map.of('U', 2001L, 'O', 2002L, 'L', 2003L, 'P', 2004L, 'A', 2005L, 'S', 64030L, 'R', 0L);
  private static final String ALL = "UOLPASR";

  /** What sdiag --reset asks, and slurmd when it fetches its configuration. */
  private static final int RESET = 0;

  private static final int FOR_SLURMD = 0x1;

  /** A release is given where others do otherwise. */
  @ParameterizedTest
  @CsvSource({
    // jobs
    "     , REQUEST_SUBMIT_BATCH_JOB,         OSR,    ESLURM_USER_ID_MISSING",
    "     , REQUEST_JOB_WILL_RUN,             OSR,    ESLURM_USER_ID_MISSING",
    "23.02, REQUEST_RESOURCE_ALLOCATION,      OSR,    ESLURM_USER_ID_MISSING",
    "23.11, REQUEST_RESOURCE_ALLOCATION,      UOLPASR, ESLURM_USER_ID_MISSING",
    "     , REQUEST_KILL_JOB,                 OLPASR, ESLURM_ACCESS_DENIED",
    "     , REQUEST_JOB_REQUEUE,              OLPASR, ESLURM_ACCESS_DENIED",
    "     , REQUEST_UPDATE_JOB,               OLPASR, ESLURM_USER_ID_MISSING",
    "23.11, REQUEST_SUSPEND,                  PASR,   ESLURM_ACCESS_DENIED",
    "24.05, REQUEST_SUSPEND,                  LPASR,  ESLURM_ACCESS_DENIED",
    "26.05, REQUEST_SUSPEND,                  LPASR,  ESLURM_ACCESS_DENIED",
    "     , REQUEST_TOP_JOB,                  PASR,   ESLURM_ACCESS_DENIED",
    "     , REQUEST_JOB_NOTIFY,               OSR,    ESLURM_USER_ID_MISSING",
    "     , REQUEST_COMPLETE_JOB_ALLOCATION,  OSR,    ESLURM_USER_ID_MISSING",
    "     , REQUEST_BATCH_SCRIPT,             OPASR,  ESLURM_USER_ID_MISSING",
    "25.11, REQUEST_RESOURCE_LAYOUT,          OPASR,  ESLURM_USER_ID_MISSING",
    "     , REQUEST_JOB_ALLOCATION_INFO,      OLPASR, ESLURM_ACCESS_DENIED",
    "     , REQUEST_HET_JOB_ALLOC_INFO,       OLPASR, ESLURM_ACCESS_DENIED",
    // steps
    "24.11, REQUEST_CANCEL_JOB_STEP,          OSR,    ESLURM_USER_ID_MISSING",
    "25.05, REQUEST_CANCEL_JOB_STEP,          OLPASR, ESLURM_ACCESS_DENIED",
    "     , REQUEST_UPDATE_JOB_STEP,          OLPASR, ESLURM_USER_ID_MISSING",
    "     , REQUEST_STEP_LAYOUT,              OLPASR, ESLURM_ACCESS_DENIED",
    "     , REQUEST_JOB_SBCAST_CRED,          OPASR,  ESLURM_USER_ID_MISSING",
    "     , REQUEST_STEP_COMPLETE,            OSR,    ESLURM_USER_ID_MISSING",
    // crontabs
    "     , REQUEST_CRONTAB,                  OPASR,  ESLURM_USER_ID_MISSING",
    "     , REQUEST_UPDATE_CRONTAB,           OSR,    ESLURM_USER_ID_MISSING",
    // nodes, partitions, reservations
    "     , REQUEST_UPDATE_NODE,              ASR,    ESLURM_USER_ID_MISSING",
    "     , REQUEST_CREATE_NODE,              ASR,    ESLURM_USER_ID_MISSING",
    "     , REQUEST_DELETE_NODE,              ASR,    ESLURM_USER_ID_MISSING",
    "     , REQUEST_REBOOT_NODES,             ASR,    EACCES",
    "     , REQUEST_UPDATE_FRONT_END,         ASR,    ESLURM_USER_ID_MISSING",
    "     , REQUEST_UPDATE_PARTITION,         ASR,    ESLURM_USER_ID_MISSING",
    "     , REQUEST_CREATE_PARTITION,         ASR,    ESLURM_USER_ID_MISSING",
    "     , REQUEST_DELETE_PARTITION,         ASR,    ESLURM_USER_ID_MISSING",
    "     , REQUEST_CREATE_RESERVATION,       PASR,   ESLURM_USER_ID_MISSING",
    "     , REQUEST_UPDATE_RESERVATION,       PASR,   ESLURM_USER_ID_MISSING",
    "     , REQUEST_DELETE_RESERVATION,       PASR,   ESLURM_USER_ID_MISSING",
    "     , REQUEST_NODE_INFO,                PASR,   ESLURM_ACCESS_DENIED",
    "     , REQUEST_NODE_INFO_SINGLE,         PASR,   ESLURM_ACCESS_DENIED",
    "26.05, REQUEST_HOSTLIST_EXPANSION,       PASR,   ESLURM_ACCESS_DENIED",
    "     , REQUEST_PARTITION_INFO,           PASR,   ESLURM_ACCESS_DENIED",
    // the controller
    "     , REQUEST_RECONFIGURE,              ASR,    ESLURM_USER_ID_MISSING",
    "     , REQUEST_SHUTDOWN,                 ASR,    ESLURM_USER_ID_MISSING",
    "     , REQUEST_TAKEOVER,                 ASR,    ESLURM_USER_ID_MISSING",
    "     , REQUEST_CONTROL,                  ASR,    ESLURM_USER_ID_MISSING",
    "     , REQUEST_SET_DEBUG_LEVEL,          ASR,    EACCES",
    "     , REQUEST_SET_DEBUG_FLAGS,          ASR,    EACCES",
    "     , REQUEST_SET_SCHEDLOG_LEVEL,       ASR,    EACCES",
    "     , REQUEST_SET_FS_DAMPENING_FACTOR,  ASR,    EACCES",
    "     , REQUEST_SET_SUSPEND_EXC_NODES,    ASR,    EACCES",
    "     , REQUEST_SET_SUSPEND_EXC_PARTS,    ASR,    EACCES",
    "     , REQUEST_SET_SUSPEND_EXC_STATES,   ASR,    EACCES",
    "     , REQUEST_STATS_INFO,               PASR,   ESLURM_ACCESS_DENIED",
    "     , REQUEST_CONFIG,                   SR,     ESLURM_USER_ID_MISSING",
    "     , REQUEST_TRIGGER_PULL,             SR,     ESLURM_USER_ID_MISSING",
  })
  void slurmctldLetsTheSame(String release, MessageType type, String who, SlurmError refusal) {
    Release spoken = Release.ofLabel(release == null ? spoken(type) : release).orElseThrow();
    String may =
        ALL.chars()
            .mapToObj(letter -> (char) letter)
            .filter(user ->
                !isRefused(
                    controller(spoken).ask(spoken, type, body(type, spoken), USERS.get(user)),
                    refusal))
            .map(String::valueOf)
            .collect(Collectors.joining());
    assertEquals(who, may, () -> type + " in " + spoken);
    if (release == null && type.privilege() != Privilege.USER) {
      assertEquals(least(who), type.privilege(), "what the reference says");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "22.05, U, 1_0, ESLURM_ACCESS_DENIED",
    "26.05, U, 1_0, ESLURM_ACCESS_DENIED",
    "23.11, U, 1+1, ESLURM_ACCESS_DENIED",
    "24.05, U, 1+1, ESLURM_NOT_WHOLE_HET_JOB",
    "22.05, R, 1+0, ESLURM_NOT_WHOLE_HET_JOB",
    "22.05, R, 9+0, ESLURM_INVALID_JOB_ID",
  })
  void suspendIsRefusedAsAWhole(String release, char user, String job, SlurmError refusal) {
    Release spoken = Release.ofLabel(release).orElseThrow();
    SuspendJob body = SuspendJob.builder().jobId(JobId.of(NoVal.NO_VAL)).jobIdString(job).build();
    assertEquals(
        Answer.returnCode(refusal),
        controller(spoken).ask(spoken, MessageType.REQUEST_SUSPEND, body, USERS.get(user)));
  }

  private static boolean isRefused(Answer answer, SlurmError refusal) {
    return answer.messages().get(0).body() instanceof CrontabUpdateResponse crontab
        ? crontab.returnCode() == refusal.number()
        : answer.equals(Answer.returnCode(refusal));
  }

  private static Privilege least(String who) {
    return switch (who.charAt(0)) {
      case 'O' -> Privilege.OWNER;
      case 'P' -> Privilege.OPERATOR;
      case 'A' -> Privilege.ADMIN;
      default -> Privilege.SLURM;
    };
  }

  /** The oldest release that has the message. */
  private static String spoken(MessageType type) {
    for (Release release : Release.values()) {
      if (type.isSpoken(release)) {
        return release.label();
      }
    }
    throw new AssertionError(type);
  }

  private static RpcFixture controller(Release release) {
    RpcFixture asked = new RpcFixture();
    ClusterConfig.Builder config = RpcFixture.config().toBuilder();
    asked.apply(
        Configure.builder()
            .time(NOW)
            .config(
                config
                    .release(release.label())
                    .slurmUserUid(Uid.of(USERS.get('S')))
                    .privateData(
                        PrivateDataFlag.JOBS.bit()
                            | PrivateDataFlag.NODES.bit()
                            | PrivateDataFlag.PARTITIONS.bit())
                    .parameters(
                        List.of(
                            parameter("AccountingStorageType", "accounting_storage/slurmdbd"),
                            parameter("ScronParameters", "enable"),
                            parameter("SlurmctldParameters", "enable_configless")))
                    .build())
            .build());
    asked.apply(accounts());
    Caller owner = Caller.builder().uid(OWNER).gid(Gid.of(OWNER.value())).build();
    JobRequest job =
        JobRequest.builder()
            .name("job")
            .userId(owner.uid())
            .groupId(owner.gid())
            .account("lab")
            .batch(true)
            .requeue(true)
            .script(BlobId.of("00"))
            .build();
    asked.apply(SubmitJob.builder().time(NOW).caller(owner).request(job).build());
    asked.apply(Scheduler.plan(asked.state(), NOW, Budget.unlimited()).toCommand(NOW));
    StepRequest step = StepRequest.builder().userId(OWNER).cpuCount(1).taskCount(1).build();
    asked.apply(CreateStep.builder().time(NOW).caller(owner).jobId(JOB).request(step).build());
    return asked;
  }

  private static Parameter parameter(String name, String value) {
    return Parameter.builder().name(name).value(value).build();
  }

  /** The account {@code lab}, which L coordinates, and those whom slurmdbd knows. */
  private static AccountingChanged accounts() {
    Association root = Association.builder().id(AssociationId.of(1)).account("root").build();
    Association lab =
        root.toBuilder().id(AssociationId.of(2)).parentId(root.id()).account("lab").build();
    CoordinatedAccount led = CoordinatedAccount.builder().account("lab").direct(true).build();
    return AccountingChanged.builder()
        .time(NOW)
        .associations(List.of(root, lab, member(lab, 'O'), member(lab, 'L')))
        .users(
            List.of(
                user('O').build(),
                user('L').coordinates(List.of(led)).build(),
                user('P').adminLevel(2).build(),
                user('A').adminLevel(3).build()))
        .build();
  }

  private static Association member(Association account, char user) {
    return account.toBuilder()
        .id(AssociationId.of(USERS.get(user)))
        .parentId(account.id())
        .user(String.valueOf(user))
        .userId(Uid.of(USERS.get(user)))
        .isDefault(true)
        .build();
  }

  private static AccountingUser.Builder user(char user) {
    return AccountingUser.builder().name(String.valueOf(user)).userId(Uid.of(USERS.get(user)));
  }

  /** Something to ask that all who may are not refused for another reason with the same error. */
  private static Object body(MessageType type, Release release) {
    StepId step = StepId.builder().jobId(JOB).stepId(0).build();
    StepId whole = step.toBuilder().stepId(NoVal.NO_VAL).build();
    return switch (type) {
      case REQUEST_SUBMIT_BATCH_JOB, REQUEST_JOB_WILL_RUN, REQUEST_RESOURCE_ALLOCATION ->
          JobDescription.builder()
              .userId(OWNER)
              .groupId(Gid.of(OWNER.value()))
              .script("#!/bin/sh")
              .environment(List.of("A=b"))
              .minNodes(1)
              .build();
      case REQUEST_KILL_JOB ->
          JobStepKill.builder().stepId(whole).jobIdString("1").signal(9).build();
      case REQUEST_CANCEL_JOB_STEP -> JobStepKill.builder().stepId(step).signal(9).build();
      case REQUEST_JOB_REQUEUE -> JobRequeue.builder().jobId(JOB).jobIdString("1").build();
      case REQUEST_UPDATE_JOB ->
          JobDescription.builder().jobId(JOB).jobIdString("1").comment("seen").build();
      case REQUEST_SUSPEND -> SuspendJob.builder().jobId(JOB).jobIdString("1").build();
      case REQUEST_TOP_JOB -> TopJob.builder().jobIdString("1").build();
      case REQUEST_JOB_NOTIFY -> JobNotify.builder().stepId(whole).message("hello").build();
      case REQUEST_COMPLETE_JOB_ALLOCATION -> CompleteJobAllocation.builder().jobId(JOB).build();
      case REQUEST_BATCH_SCRIPT, REQUEST_RESOURCE_LAYOUT ->
          JobIdMessage.builder().jobId(JOB).build();
      case REQUEST_JOB_ALLOCATION_INFO, REQUEST_HET_JOB_ALLOC_INFO ->
          JobAllocationInfoRequest.builder().jobId(JOB).build();
      case REQUEST_UPDATE_JOB_STEP ->
          UpdateJobStep.builder().jobId(JOB).stepId(0).timeLimit(5).build();
      case REQUEST_STEP_LAYOUT -> step;
      case REQUEST_JOB_SBCAST_CRED -> SelectedStep.builder().stepId(whole).build();
      case REQUEST_STEP_COMPLETE -> StepComplete.builder().stepId(step).build();
      case REQUEST_CRONTAB -> CrontabRequest.builder().userId(OWNER).build();
      case REQUEST_UPDATE_CRONTAB ->
          CrontabUpdateRequest.builder().userId(OWNER).groupId(Gid.of(OWNER.value())).build();
      case REQUEST_CREATE_RESERVATION, REQUEST_UPDATE_RESERVATION ->
          ReservationRequest.builder().name("r").nodeList("n1").build();
      case REQUEST_DELETE_RESERVATION -> ReservationName.builder().name("r").build();
      case REQUEST_NODE_INFO -> NodeInfoRequest.builder().build();
      case REQUEST_PARTITION_INFO -> PartitionInfoRequest.builder().build();
      case REQUEST_STATS_INFO -> StatisticsRequest.builder().command(RESET).build();
      case REQUEST_CONFIG -> ConfigRequest.builder().flags(FOR_SLURMD).build();
      default -> Samples.body(type, 0, release);
    };
  }
}
