package baton.controller.rpc;

import baton.controller.rpc.cluster.ClusterControlHandlers;
import baton.controller.rpc.cluster.ClusterInfoHandlers;
import baton.controller.rpc.cluster.LicenseHandlers;
import baton.controller.rpc.cluster.NodeInfoHandlers;
import baton.controller.rpc.cluster.NodeUpdateHandlers;
import baton.controller.rpc.cluster.PartitionHandlers;
import baton.controller.rpc.cluster.ReservationHandlers;
import baton.controller.rpc.cluster.RuntimeSettingHandlers;
import baton.controller.rpc.cluster.TopologyHandlers;
import baton.controller.rpc.cluster.TriggerHandlers;
import baton.controller.rpc.cluster.UnconfiguredFeatureHandlers;
import baton.controller.rpc.cluster.UnsupportedHandlers;
import baton.controller.rpc.handler.BulkReads;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rpc.job.AllocationHandlers;
import baton.controller.rpc.job.CrontabHandlers;
import baton.controller.rpc.job.HetJobHandlers;
import baton.controller.rpc.job.JobControlHandlers;
import baton.controller.rpc.job.JobDetailHandlers;
import baton.controller.rpc.job.JobHandlers;
import baton.controller.rpc.job.JobInfoHandlers;
import baton.controller.rpc.job.KillJobsHandlers;
import baton.controller.rpc.job.PriorityHandlers;
import baton.controller.rpc.job.QueuePacing;
import baton.controller.rpc.job.SubmissionScreening;
import baton.controller.rpc.job.SubmitHosts;
import baton.controller.rpc.job.UpdateScreening;
import baton.controller.rpc.job.WillRunHandlers;
import baton.controller.rpc.submit.JobSubmitChain;
import java.util.concurrent.Executor;

/**
 * All messages of clients: commands such as sbatch, squeue, scontrol, scancel and sinfo, and
 * whoever speaks as they do.
 */
public final class ClientHandlers {
  private final RpcContext context;
  private final SubmitHosts hosts;
  private final JobSubmitChain plugins;

  public ClientHandlers(RpcContext context) {
    this(context, SubmitHosts.byDns(context.time()));
  }

  public ClientHandlers(RpcContext context, SubmitHosts hosts) {
    this(context, hosts, JobSubmitChain.builtIn(context.time()));
  }

  public ClientHandlers(RpcContext context, SubmitHosts hosts, JobSubmitChain plugins) {
    this.plugins = plugins;
    this.context = context;
    this.hosts = hosts;
  }

  /**
   * Adds them to the table.
   *
   * @param readers where answers about all jobs or nodes are made
   */
  public void register(HandlerTable.Builder table, Executor readers) {
    register(table, readers, new QueuePacing(context.time()::monotonicNanos));
  }

  /** The same where no server runs: all answers are made on the caller's thread. */
  public void register(HandlerTable.Builder table) {
    register(table, Runnable::run, QueuePacing.withoutRests());
  }

  private void register(HandlerTable.Builder table, Executor readers, QueuePacing pacing) {
    BulkReads reads = new BulkReads(context.snapshots()::current, context.time()::now, readers);
    SubmissionScreening screening = new SubmissionScreening(context, hosts, plugins);
    new JobInfoHandlers(context, pacing).register(table, reads);
    new PriorityHandlers(context).register(table);
    new NodeInfoHandlers(context).register(table, reads);
    new LicenseHandlers(context).register(table);
    new ClusterInfoHandlers(context).register(table);
    new JobHandlers(context, hosts, screening, new UpdateScreening(context, hosts, plugins))
        .register(table);
    new AllocationHandlers(context, hosts, screening).register(table);
    new JobControlHandlers(context).register(table);
    new HetJobHandlers(context, hosts, screening).register(table);
    new CrontabHandlers(context, hosts, screening).register(table);
    new TriggerHandlers(context).register(table);
    new ClusterControlHandlers(context).register(table);
    new JobDetailHandlers(context).register(table);
    new WillRunHandlers(context, hosts, screening).register(table);
    new TopologyHandlers(context).register(table);
    new UnconfiguredFeatureHandlers(context).register(table);
    new KillJobsHandlers(context).register(table);
    new NodeUpdateHandlers(context).register(table);
    new PartitionHandlers(context).register(table);
    new ReservationHandlers(context).register(table);
    new RuntimeSettingHandlers(context).register(table);
    new UnsupportedHandlers(context).register(table);
  }
}
