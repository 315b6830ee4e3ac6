package baton.controller.journal;

import baton.controller.clock.TimeSource;
import baton.controller.fault.Quarantine;

/**
 * What the workers of a leader share.
 *
 * @param log gives the state and takes commands
 * @param time the controller's clock
 * @param quarantine sets aside the records on which a worker fails
 */
public record WorkerContext(ClusterLog log, TimeSource time, Quarantine quarantine) {}
