package baton.controller.rpc;

import baton.controller.rpc.cluster.ClusterReads;
import baton.controller.rpc.cluster.ClusterWrites;
import baton.controller.rpc.cluster.LicenseReads;
import baton.controller.rpc.cluster.NodeReads;
import baton.controller.rpc.cluster.NodeWrites;
import baton.controller.rpc.cluster.PartitionWrites;
import baton.controller.rpc.cluster.Refusals;
import baton.controller.rpc.cluster.ReservationRequests;
import baton.controller.rpc.cluster.TriggerRequests;
import baton.controller.rpc.cluster.Tuning;
import baton.controller.rpc.cluster.Unconfigured;
import baton.controller.rpc.handler.BulkReads;
import baton.controller.rpc.handler.HandlerTable;
import baton.controller.rpc.handler.RpcContext;
import baton.controller.rpc.job.AllocationRequests;
import baton.controller.rpc.job.CrontabRequests;
import baton.controller.rpc.job.HetJobRequests;
import baton.controller.rpc.job.JobDetailReads;
import baton.controller.rpc.job.JobLifeWrites;
import baton.controller.rpc.job.JobReads;
import baton.controller.rpc.job.JobWrites;
import baton.controller.rpc.job.KillJobsHandler;
import baton.controller.rpc.job.PriorityReads;
import baton.controller.rpc.job.SubmitHosts;
import baton.controller.rpc.job.WillRunReads;
import java.util.concurrent.Executor;

/**
 * All messages of clients: commands such as sbatch, squeue, scontrol, scancel and sinfo, and
 * whoever speaks as they do.
 */
public final class ClientHandlers {
  private final RpcContext context;
  private final SubmitHosts hosts;

  public ClientHandlers(RpcContext context) {
    this(context, SubmitHosts.byDns(context.time()));
  }

  public ClientHandlers(RpcContext context, SubmitHosts hosts) {
    this.context = context;
    this.hosts = hosts;
  }

  /**
   * Adds them to the table.
   *
   * @param readers where answers about all jobs or nodes are made
   */
  public void register(HandlerTable.Builder table, Executor readers) {
    BulkReads reads = new BulkReads(context.snapshots()::current, context.time()::now, readers);
    new JobReads(context).register(table, reads);
    new PriorityReads(context).register(table);
    new NodeReads(context).register(table, reads);
    new LicenseReads(context).register(table);
    new ClusterReads(context).register(table);
    new JobWrites(context, hosts).register(table);
    new AllocationRequests(context, hosts).register(table);
    new JobLifeWrites(context).register(table);
    new HetJobRequests(context, hosts).register(table);
    new CrontabRequests(context, hosts).register(table);
    new TriggerRequests(context).register(table);
    new ClusterWrites(context).register(table);
    new JobDetailReads(context).register(table);
    new WillRunReads(context, hosts).register(table);
    new Unconfigured(context).register(table);
    new KillJobsHandler(context).register(table);
    new NodeWrites(context).register(table);
    new PartitionWrites(context).register(table);
    new ReservationRequests(context).register(table);
    new Tuning(context).register(table);
    new Refusals(context).register(table);
  }
}
