package baton.client;

import baton.protocol.message.PartitionInfo;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A partition at the time of a call. Immutable. */
public final class Partition {
  private static final int DEFAULT_FLAG = 0x1;
  private static final int SUBMIT = 0x1;
  private static final int SCHEDULE = 0x2;

  private final PartitionInfo info;

  Partition(PartitionInfo info) {
    this.info = info;
  }

  /** {@return the name} */
  public String name() {
    return info.name();
  }

  /** {@return true if jobs that name no partition get this one} */
  public boolean isDefault() {
    return (info.flags() & DEFAULT_FLAG) != 0;
  }

  /** {@return true if jobs can be submitted: the state is UP or DOWN} */
  public boolean acceptsJobs() {
    return (info.stateUp() & SUBMIT) != 0;
  }

  /** {@return true if jobs can start: the state is UP or DRAIN} */
  public boolean startsJobs() {
    return (info.stateUp() & SCHEDULE) != 0;
  }

  /** {@return the nodes} */
  public List<String> nodes() {
    return WireValues.hosts(info.nodes());
  }

  /** {@return how many CPUs its nodes have} */
  public long cpus() {
    return info.totalCpus();
  }

  /** {@return the longest time limit; empty if there is none} */
  public Optional<Duration> maxTime() {
    return WireValues.minutes(info.maxTime());
  }

  /** {@return the time limit of jobs that name none; empty if that is the longest} */
  public Optional<Duration> defaultTime() {
    return WireValues.minutes(info.defaultTime());
  }

  @Override
  public String toString() {
    return name();
  }
}
