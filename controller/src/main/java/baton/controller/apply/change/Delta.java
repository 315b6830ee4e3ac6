package baton.controller.apply.change;

import baton.controller.model.EffectId;
import baton.controller.model.Job;
import baton.controller.model.NodeName;
import baton.controller.model.PartitionName;
import baton.controller.model.ReservationName;
import baton.controller.model.StepKey;
import baton.controller.model.TriggerId;
import baton.controller.model.accounting.DbdMessageId;
import baton.controller.model.accounting.JobCompId;
import baton.controller.model.collection.LargeSets;
import baton.protocol.type.JobId;
import baton.protocol.type.Uid;
import java.util.List;
import java.util.Set;

/**
 * What one command changed: the keys whose values differ, or which came or went, and no others.
 * Whoever has the state before and takes these from the state after has that.
 *
 * @param jobs jobs
 * @param nodes nodes; what jobs hold there is told by the jobs
 * @param partitions partitions
 * @param effects effects
 * @param steps steps
 * @param crontabs crontabs, by user
 * @param reservations reservations
 * @param triggers what strigger has set
 * @param dbdMessages what slurmdbd is still to be told
 * @param jobCompRecords job completion records
 * @param touchedNodes nodes that were heard of, also those that are as they were, and those that
 *     jobs took or left: no news for the state, but a reason to try again what failed there
 * @param finalRecords jobs that came to their end in this command, or that it forgot. A follower
 *     sees one state for many commands, and they may be requeued or gone in it
 * @param config true if the configuration changed
 * @param accounting true if something of what slurmdbd keeps changed
 * @param usages true if something was used that counts, or all of it was counted anew
 * @param machines true if a machine or what holds for all of them changed
 * @param facts true if scalars changed beside the time and the number of the command, which always
 *     do
 */
public record Delta(
    Set<JobId> jobs,
    Set<NodeName> nodes,
    Set<PartitionName> partitions,
    Set<EffectId> effects,
    Set<StepKey> steps,
    Set<Uid> crontabs,
    Set<ReservationName> reservations,
    Set<TriggerId> triggers,
    Set<DbdMessageId> dbdMessages,
    Set<JobCompId> jobCompRecords,
    Set<NodeName> touchedNodes,
    List<Job> finalRecords,
    boolean config,
    boolean accounting,
    boolean usages,
    boolean machines,
    boolean facts) {

  public static final Delta NONE =
      new Delta(
          Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), Set.of(), Set.of(),
          Set.of(), Set.of(), List.of(), false, false, false, false, false);

  public Delta {
    jobs = LargeSets.copyOf(jobs);
    nodes = LargeSets.copyOf(nodes);
    partitions = LargeSets.copyOf(partitions);
    effects = LargeSets.copyOf(effects);
    steps = LargeSets.copyOf(steps);
    crontabs = LargeSets.copyOf(crontabs);
    reservations = LargeSets.copyOf(reservations);
    triggers = LargeSets.copyOf(triggers);
    dbdMessages = LargeSets.copyOf(dbdMessages);
    jobCompRecords = LargeSets.copyOf(jobCompRecords);
    touchedNodes = LargeSets.copyOf(touchedNodes);
    finalRecords = List.copyOf(finalRecords);
  }
}
