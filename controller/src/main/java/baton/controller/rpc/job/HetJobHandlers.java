package baton.controller.rpc.job;

import baton.controller.apply.change.Reply;
import baton.controller.apply.size.CommandSize;
import baton.controller.apply.submission.HetJobs;
import baton.controller.command.SubmitHetJob;
import baton.controller.command.SubmitJob;
import baton.controller.model.ClusterConfig;
import baton.controller.model.ClusterState;
import baton.controller.model.Job;
import baton.controller.model.JobRequest;
import baton.controller.query.AllocationAnswers;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.Identities;
import baton.controller.rpc.handler.Replies;
import baton.controller.rpc.handler.RequestAuthorization;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rpc.job.SubmissionScreening.Verdicts;
import baton.controller.rules.EmulatedRelease;
import baton.controller.rules.job.HetGroups;
import baton.protocol.error.SlurmError;
import baton.protocol.message.JobDescription;
import baton.protocol.message.JobDescriptionList;
import baton.protocol.message.MessageType;
import baton.protocol.message.ResourceAllocationList;
import baton.protocol.message.ResourceAllocationResponse;
import baton.protocol.net.server.Answer;
import baton.protocol.net.server.Request;
import baton.protocol.type.Behaviour;
import baton.protocol.type.HostList;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Submissions of heterogeneous jobs: several descriptions that make one job. */
public final class HetJobHandlers {
  private final RpcContext context;
  private final SubmissionScreening screening;
  private final SubmitHosts hosts;

  public HetJobHandlers(RpcContext context, SubmitHosts hosts, SubmissionScreening screening) {
    this.hosts = hosts;
    this.context = context;
    this.screening = screening;
  }

  public void register(HandlerTable.Builder table) {
    table.on(MessageType.REQUEST_SUBMIT_BATCH_HET_JOB, request -> submit(request, true));
    table.on(MessageType.REQUEST_HET_JOB_ALLOCATION, request -> submit(request, false));
  }

  private CompletionStage<Answer> submit(Request request, boolean batch) {
    ClusterState state = context.snapshots().current();
    ClusterConfig config = state.config();
    if (!HetJobs.areSupported(config)) {
      return Replies.refusedNow(SlurmError.ESLURM_NOT_SUPPORTED);
    }
    List<JobDescription> sent =
        ((JobDescriptionList) request.body())
            .jobs().stream()
                .map(one ->
                    batch
                        ? DescriptionCheck.owned(request, one)
                        : DescriptionCheck.allocated(request, one, config))
                .toList();
    SlurmError refusal = refusal(sent, config, batch);
    return refusal != null
        ? Replies.refusedNow(refusal)
        : screening.handleComponents(request, sent, verdicts -> submit(request, verdicts, batch));
  }

  private CompletionStage<Answer> submit(Request request, Verdicts verdicts, boolean batch) {
    ClusterState state = context.snapshots().current();
    ClusterConfig config = state.config();
    List<JobDescription> asked =
        verdicts.all().stream()
            .map(one -> JobDescriptions.withNodeNames(one.job(), state))
            .toList();
    // again, because plugins and functions may have named more nodes
    SlurmError refusal = refusal(asked, config, batch);
    if (refusal != null) {
      return Replies.refusedNow(refusal);
    }
    for (int i = 0; i < asked.size(); i++) {
      Reply.Rejected rejected =
          batch
              ? DescriptionCheck.batchRefusal(request, asked.get(i), config)
              : DescriptionCheck.refusal(asked.get(i), config);
      if (rejected == null && i > 0 && isLicensedWrongly(asked.get(i), config)) {
        rejected =
            new Reply.Rejected(
                SlurmError.ESLURM_INVALID_LICENSES,
                i + ": license request allowed only on leader job");
      }
      if (rejected != null) {
        return Replies.refusedNow(rejected);
      }
      SlurmError error =
          DescriptionCheck.creationRefusal(
              asked.get(i), request.release(), context.access(request), state);
      if (error != null) {
        return Replies.refusedNow(error);
      }
    }
    JobDescription first = asked.get(0);
    return context
        .identities()
        .of(first.userId(), first.groupId())
        .thenCombine(
            hosts.of(request),
            (identity, host) -> submit(request, verdicts, asked, identity, host, batch))
        .thenCompose(Function.identity());
  }

  private static boolean isLicensedWrongly(JobDescription follower, ClusterConfig config) {
    return follower.licenses() != null
        && Behaviour.LICENSES_ARE_THE_LEADERS.in(EmulatedRelease.of(config));
  }

  private static SlurmError refusal(
      List<JobDescription> asked, ClusterConfig config, boolean batch) {
    if (asked.isEmpty()) {
      return SlurmError.SLURM_ERROR;
    }
    for (JobDescription one : asked) {
      if (!one.userId().equals(asked.get(0).userId())
          || !one.groupId().equals(asked.get(0).groupId())) {
        return SlurmError.ESLURM_USER_ID_MISSING;
      }
      if (!batch && one.immediate() != 0) {
        return SlurmError.ESLURM_CAN_NOT_START_IMMEDIATELY;
      }
    }
    // before each component is given the required nodes of all others
    long named =
        asked.stream()
            .map(JobDescription::requiredNodes)
            .filter(Objects::nonNull)
            .mapToLong(String::length)
            .sum();
    if (asked.size() > CommandSize.MOST_COMPONENTS
        || named * asked.size() > HostList.MAX_CHARACTERS) {
      return SlurmError.ESLURM_PATHNAME_TOO_LONG;
    }
    return batch ? DescriptionCheck.missingFile(asked.get(0), config) : null;
  }

  private CompletionStage<Answer> submit(
      Request request,
      Verdicts verdicts,
      List<JobDescription> asked,
      Optional<Identities.Identity> identity,
      String host,
      boolean batch) {
    ClusterState state = context.snapshots().current();
    List<SubmitJob> components = new ArrayList<>();
    for (int i = 0; i < asked.size(); i++) {
      JobRequest.Builder named =
          JobDescriptions.request(asked.get(i), state.config(), request.release().protocolVersion())
              .toBuilder()
              .batch(batch && i == 0)
              .submitHost(host)
              .excludedNodes(excluded(asked, i));
      identity.ifPresent(known -> known.into(named));
      boolean runs = batch && i == 0;
      if (!runs) {
        named.script(null).environment(null);
      }
      if (!batch) {
        named.responseHost(request.peer().getAddress().getHostAddress());
      }
      if (i > 0) {
        named.mailType(0).mailUser(null);
      }
      components.add(
          verdicts
              .get(i)
              .command(named.build())
              .time(context.now())
              .caller(RequestAuthorization.caller(request, state))
              .script(runs ? JobDescriptions.script(asked.get(i)) : null)
              .environment(runs ? JobDescriptions.environment(asked.get(i)) : null)
              .build());
    }
    return McsLabels.of(context, asked.get(0).userId(), asked.get(0).groupId())
        .thenCompose(labels -> submit(request, components, labels, batch));
  }

  private CompletionStage<Answer> submit(
      Request request, List<SubmitJob> components, McsLabels labels, boolean batch) {
    List<SubmitJob> labelled = new ArrayList<>();
    for (SubmitJob one : components) {
      JobRequest job = labels.labelled(one.request());
      if (job == null) {
        return McsLabels.refuse(context.snapshots().current(), one);
      }
      labelled.add(one.toBuilder().request(job).build());
    }
    SubmitHetJob command =
        SubmitHetJob.builder().time(labelled.get(0).time()).components(labelled).build();
    return context
        .commands()
        .submit(command)
        .thenApply(reply -> answer(request, command, reply, batch));
  }

  /** Nodes that one component requires are kept from the others, lest they wait for each other. */
  private static String excluded(List<JobDescription> asked, int index) {
    Set<String> lists = new LinkedHashSet<>();
    add(lists, asked.get(index).excludedNodes());
    for (int i = 0; i < asked.size(); i++) {
      if (i != index) {
        add(lists, asked.get(i).requiredNodes());
      }
    }
    return lists.isEmpty() ? null : String.join(",", lists);
  }

  private static void add(Set<String> lists, String list) {
    if (list != null && !list.isEmpty()) {
      lists.add(list);
    }
  }

  private Answer answer(Request request, SubmitHetJob command, Reply reply, boolean batch) {
    ClusterState state = context.snapshots().current();
    if (batch || !(reply instanceof Reply.JobAccepted accepted)) {
      return Replies.submitted(reply, command.components().get(0).request(), state);
    }
    Job leader = state.jobs().get(accepted.jobId()).orElse(null);
    if (leader == null) {
      return Answer.returnCode(SlurmError.ESLURM_INVALID_JOB_ID);
    }
    List<ResourceAllocationResponse> waiting =
        HetGroups.of(state, leader).stream()
            .map(job -> job.toBuilder().allocation(List.of()).build())
            .map(job -> AllocationAnswers.granted(state, job, request.release(), null))
            .toList();
    return Answer.of(
        MessageType.RESPONSE_HET_JOB_ALLOCATION,
        ResourceAllocationList.builder().allocations(waiting).build());
  }
}
