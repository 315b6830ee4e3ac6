package baton.controller.model;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Why a job waits or how it failed, numbered as on the wire (slurm.h, 22.05 to 26.05). */
public enum JobReason {
  /** Not set. */
  NONE(0),
  /** Jobs of higher priority are ahead. */
  PRIORITY(1),
  /** A dependency is not fulfilled. */
  DEPENDENCY(2),
  /** What it needs is in use. */
  RESOURCES(3),
  /** Asks for more nodes than the partition may give. */
  PARTITION_NODE_LIMIT(4),
  /** Asks for more time than the partition gives. */
  PARTITION_TIME_LIMIT(5),
  /** The partition is down. */
  PARTITION_DOWN(6),
  /** The partition is inactive. */
  PARTITION_INACTIVE(7),
  /** Held by an administrator. */
  HELD_BY_ADMIN(8),
  /** Its begin time has not come. */
  BEGIN_TIME(9),
  /** Licences are in use. */
  LICENSES(10),
  /** Association's job limit. */
  ASSOCIATION_JOB_LIMIT(11),
  /** Association's resource limit. */
  ASSOCIATION_RESOURCE_LIMIT(12),
  /** Association's time limit. */
  ASSOCIATION_TIME_LIMIT(13),
  /** Its reservation is not available. */
  RESERVATION(14),
  /** A node that it must have is down, drained or not responding. */
  NODE_NOT_AVAILABLE(15),
  /** Held by its owner. */
  HELD_BY_USER(16),
  /** Front end nodes are down (until 24.11). */
  FRONT_END_DOWN(17),
  /** Scheduling at submission was deferred. */
  SCHEDULING_DEFERRED(18),
  /** Its partition went down. */
  FAIL_DOWN_PARTITION(19),
  /** A node of its allocation failed. */
  FAIL_DOWN_NODE(20),
  /** Constraints cannot be satisfied. */
  BAD_CONSTRAINTS(21),
  /** Failure of the system. */
  SYSTEM_FAILURE(22),
  /** The job could not be launched. */
  LAUNCH_FAILURE(23),
  /** The exit code was not zero. */
  NON_ZERO_EXIT_CODE(24),
  /** Its time limit was reached. */
  TIME_LIMIT(25),
  /** InactiveLimit was reached. */
  INACTIVE_LIMIT(26),
  /** Invalid account. */
  INVALID_ACCOUNT(27),
  /** Invalid QOS. */
  INVALID_QOS(28),
  /** QOS threshold breached. */
  QOS_USAGE_THRESHOLD(29),
  /** QOS job limit. */
  QOS_JOB_LIMIT(30, "QOSJobLimit"),
  /** QOS resource limit. */
  QOS_RESOURCE_LIMIT(31, "QOSResourceLimit"),
  /** QOS time limit. */
  QOS_TIME_LIMIT(32, "QOSTimeLimit"),
  /** A signal ended it. */
  RAISED_SIGNAL(33),
  /** Unused. */
  DEFUNCT_34(34),
  /** A requeued job is still being cleaned up. */
  CLEANING(35),
  /** Its prolog runs. */
  PROLOG(36),
  /** QOS not allowed. */
  QOS_NOT_ALLOWED(37),
  /** Account not allowed. */
  ACCOUNT_NOT_ALLOWED(38),
  /** A dependency can never be satisfied. */
  DEPENDENCY_NEVER_SATISFIED(39),
  /** MaxBatchRequeue reached. */
  MAX_REQUEUE(71),
  /** The array's running task limit. */
  ARRAY_TASK_LIMIT(72),
  /** Burst buffer resources. */
  BURST_BUFFER_RESOURCES(73),
  /** Burst buffer stage-in. */
  BURST_BUFFER_STAGING(74),
  /** Burst buffer operation failed. */
  BURST_BUFFER_OPERATION(75),
  /** Its deadline was reached. */
  DEADLINE(167),
  /** The partition's configuration forbids it. */
  PARTITION_CONFIG(178),
  /** An accounting policy forbids it. */
  ACCOUNTING_POLICY(179),
  /** Federation lock. */
  FEDERATION_JOB_LOCK(180),
  /** Memory was exhausted. */
  OUT_OF_MEMORY(181),
  /** MaxMemPerCPU or MaxMemPerNode exceeded. */
  MAX_MEMORY_PER_LIMIT(182),
  /** Its reservation was deleted. */
  RESERVATION_DELETED(198),
  /** Too few nodes match its --extra at present. */
  CONSTRAINTS(200),
  /** Waking its nodes would exceed max_powered_nodes. */
  MAX_POWERED_NODES(219),

  // Limits of associations and QOS, by the names that Slurm has for them (WAIT_...).
  QOS_GRP_CPU(40, "QOSGrpCpuLimit"),
  QOS_GRP_CPU_MIN(41, "QOSGrpCPUMinutesLimit"),
  QOS_GRP_CPU_RUN_MIN(42, "QOSGrpCPURunMinutesLimit"),
  QOS_GRP_JOB(43, "QOSGrpJobsLimit"),
  QOS_GRP_MEM(44, "QOSGrpMemLimit"),
  QOS_GRP_NODE(45, "QOSGrpNodeLimit"),
  QOS_GRP_SUB_JOB(46, "QOSGrpSubmitJobsLimit"),
  QOS_GRP_WALL(47, "QOSGrpWallLimit"),
  QOS_MAX_CPU_PER_JOB(48, "QOSMaxCpuPerJobLimit"),
  QOS_MAX_CPU_MINS_PER_JOB(49, "QOSMaxCpuMinutesPerJobLimit"),
  QOS_MAX_NODE_PER_JOB(50, "QOSMaxNodePerJobLimit"),
  QOS_MAX_WALL_PER_JOB(51, "QOSMaxWallDurationPerJobLimit"),
  QOS_MAX_CPU_PER_USER(52, "QOSMaxCpuPerUserLimit"),
  QOS_MAX_JOB_PER_USER(53, "QOSMaxJobsPerUserLimit"),
  QOS_MAX_NODE_PER_USER(54, "QOSMaxNodePerUserLimit"),
  QOS_MAX_SUB_JOB(55, "QOSMaxSubmitJobPerUserLimit"),
  QOS_MIN_CPU(56, "QOSMinCpuNotSatisfied"),
  ASSOC_GRP_CPU(57, "AssocGrpCpuLimit"),
  ASSOC_GRP_CPU_MIN(58, "AssocGrpCPUMinutesLimit"),
  ASSOC_GRP_CPU_RUN_MIN(59, "AssocGrpCPURunMinutesLimit"),
  ASSOC_GRP_JOB(60, "AssocGrpJobsLimit"),
  ASSOC_GRP_MEM(61, "AssocGrpMemLimit"),
  ASSOC_GRP_NODE(62, "AssocGrpNodeLimit"),
  ASSOC_GRP_SUB_JOB(63, "AssocGrpSubmitJobsLimit"),
  ASSOC_GRP_WALL(64, "AssocGrpWallLimit"),
  ASSOC_MAX_JOBS(65, "AssocMaxJobsLimit"),
  ASSOC_MAX_CPU_PER_JOB(66, "AssocMaxCpuPerJobLimit"),
  ASSOC_MAX_CPU_MINS_PER_JOB(67, "AssocMaxCpuMinutesPerJobLimit"),
  ASSOC_MAX_NODE_PER_JOB(68, "AssocMaxNodePerJobLimit"),
  ASSOC_MAX_WALL_PER_JOB(69, "AssocMaxWallDurationPerJobLimit"),
  ASSOC_MAX_SUB_JOB(70, "AssocMaxSubmitJobLimit"),
  ASSOC_GRP_UNK(78, "AssocGrpUnknown"),
  ASSOC_GRP_UNK_MIN(79, "AssocGrpUnknownMinutes"),
  ASSOC_GRP_UNK_RUN_MIN(80, "AssocGrpUnknownRunMinutes"),
  ASSOC_MAX_UNK_PER_JOB(81, "AssocMaxUnknownPerJob"),
  ASSOC_MAX_UNK_PER_NODE(82, "AssocMaxUnknownPerNode"),
  ASSOC_MAX_UNK_MINS_PER_JOB(83, "AssocMaxUnknownMinutesPerJob"),
  ASSOC_MAX_CPU_PER_NODE(84, "AssocMaxCpuPerNode"),
  ASSOC_GRP_MEM_MIN(85, "AssocGrpMemMinutes"),
  ASSOC_GRP_MEM_RUN_MIN(86, "AssocGrpMemRunMinutes"),
  ASSOC_MAX_MEM_PER_JOB(87, "AssocMaxMemPerJob"),
  ASSOC_MAX_MEM_PER_NODE(88, "AssocMaxMemPerNode"),
  ASSOC_MAX_MEM_MINS_PER_JOB(89, "AssocMaxMemMinutesPerJob"),
  ASSOC_GRP_NODE_MIN(90, "AssocGrpNodeMinutes"),
  ASSOC_GRP_NODE_RUN_MIN(91, "AssocGrpNodeRunMinutes"),
  ASSOC_MAX_NODE_MINS_PER_JOB(92, "AssocMaxNodeMinutesPerJob"),
  ASSOC_GRP_ENERGY(93, "AssocGrpEnergy"),
  ASSOC_GRP_ENERGY_MIN(94, "AssocGrpEnergyMinutes"),
  ASSOC_GRP_ENERGY_RUN_MIN(95, "AssocGrpEnergyRunMinutes"),
  ASSOC_MAX_ENERGY_PER_JOB(96, "AssocMaxEnergyPerJob"),
  ASSOC_MAX_ENERGY_PER_NODE(97, "AssocMaxEnergyPerNode"),
  ASSOC_MAX_ENERGY_MINS_PER_JOB(98, "AssocMaxEnergyMinutesPerJob"),
  ASSOC_GRP_GRES(99, "AssocGrpGRES"),
  ASSOC_GRP_GRES_MIN(100, "AssocGrpGRESMinutes"),
  ASSOC_GRP_GRES_RUN_MIN(101, "AssocGrpGRESRunMinutes"),
  ASSOC_MAX_GRES_PER_JOB(102, "AssocMaxGRESPerJob"),
  ASSOC_MAX_GRES_PER_NODE(103, "AssocMaxGRESPerNode"),
  ASSOC_MAX_GRES_MINS_PER_JOB(104, "AssocMaxGRESMinutesPerJob"),
  ASSOC_GRP_LIC(105, "AssocGrpLicense"),
  ASSOC_GRP_LIC_MIN(106, "AssocGrpLicenseMinutes"),
  ASSOC_GRP_LIC_RUN_MIN(107, "AssocGrpLicenseRunMinutes"),
  ASSOC_MAX_LIC_PER_JOB(108, "AssocMaxLicensePerJob"),
  ASSOC_MAX_LIC_MINS_PER_JOB(109, "AssocMaxLicenseMinutesPerJob"),
  ASSOC_GRP_BB(110, "AssocGrpBB"),
  ASSOC_GRP_BB_MIN(111, "AssocGrpBBMinutes"),
  ASSOC_GRP_BB_RUN_MIN(112, "AssocGrpBBRunMinutes"),
  ASSOC_MAX_BB_PER_JOB(113, "AssocMaxBBPerJob"),
  ASSOC_MAX_BB_PER_NODE(114, "AssocMaxBBPerNode"),
  ASSOC_MAX_BB_MINS_PER_JOB(115, "AssocMaxBBMinutesPerJob"),
  QOS_GRP_UNK(116, "QOSGrpUnknown"),
  QOS_GRP_UNK_MIN(117, "QOSGrpUnknownMinutes"),
  QOS_GRP_UNK_RUN_MIN(118, "QOSGrpUnknownRunMinutes"),
  QOS_MAX_UNK_PER_JOB(119, "QOSMaxUnknownPerJob"),
  QOS_MAX_UNK_PER_NODE(120, "QOSMaxUnknownPerNode"),
  QOS_MAX_UNK_PER_USER(121, "QOSMaxUnknownPerUser"),
  QOS_MAX_UNK_MINS_PER_JOB(122, "QOSMaxUnknownMinutesPerJob"),
  QOS_MIN_UNK(123, "QOSMinUnknown"),
  QOS_MAX_CPU_PER_NODE(124, "QOSMaxCpuPerNode"),
  QOS_GRP_MEM_MIN(125, "QOSGrpMemoryMinutes"),
  QOS_GRP_MEM_RUN_MIN(126, "QOSGrpMemoryRunMinutes"),
  QOS_MAX_MEM_MINS_PER_JOB(127, "QOSMaxMemoryMinutesPerJob"),
  QOS_MAX_MEM_PER_JOB(128, "QOSMaxMemoryPerJob"),
  QOS_MAX_MEM_PER_NODE(129, "QOSMaxMemoryPerNode"),
  QOS_MAX_MEM_PER_USER(130, "QOSMaxMemoryPerUser"),
  QOS_MIN_MEM(131, "QOSMinMemory"),
  QOS_GRP_ENERGY(132, "QOSGrpEnergy"),
  QOS_GRP_ENERGY_MIN(133, "QOSGrpEnergyMinutes"),
  QOS_GRP_ENERGY_RUN_MIN(134, "QOSGrpEnergyRunMinutes"),
  QOS_MAX_ENERGY_PER_JOB(135, "QOSMaxEnergyPerJob"),
  QOS_MAX_ENERGY_PER_NODE(136, "QOSMaxEnergyPerNode"),
  QOS_MAX_ENERGY_PER_USER(137, "QOSMaxEnergyPerUser"),
  QOS_MAX_ENERGY_MINS_PER_JOB(138, "QOSMaxEnergyMinutesPerJob"),
  QOS_MIN_ENERGY(139, "QOSMinEnergy"),
  QOS_GRP_NODE_MIN(140, "QOSGrpNodeMinutes"),
  QOS_GRP_NODE_RUN_MIN(141, "QOSGrpNodeRunMinutes"),
  QOS_MAX_NODE_MINS_PER_JOB(142, "QOSMaxNodeMinutesPerJob"),
  QOS_MIN_NODE(143, "QOSMinNode"),
  QOS_GRP_GRES(144, "QOSGrpGRES"),
  QOS_GRP_GRES_MIN(145, "QOSGrpGRESMinutes"),
  QOS_GRP_GRES_RUN_MIN(146, "QOSGrpGRESRunMinutes"),
  QOS_MAX_GRES_PER_JOB(147, "QOSMaxGRESPerJob"),
  QOS_MAX_GRES_PER_NODE(148, "QOSMaxGRESPerNode"),
  QOS_MAX_GRES_PER_USER(149, "QOSMaxGRESPerUser"),
  QOS_MAX_GRES_MINS_PER_JOB(150, "QOSMaxGRESMinutesPerJob"),
  QOS_MIN_GRES(151, "QOSMinGRES"),
  QOS_GRP_LIC(152, "QOSGrpLicense"),
  QOS_GRP_LIC_MIN(153, "QOSGrpLicenseMinutes"),
  QOS_GRP_LIC_RUN_MIN(154, "QOSGrpLicenseRunMinutes"),
  QOS_MAX_LIC_PER_JOB(155, "QOSMaxLicensePerJob"),
  QOS_MAX_LIC_PER_USER(156, "QOSMaxLicensePerUser"),
  QOS_MAX_LIC_MINS_PER_JOB(157, "QOSMaxLicenseMinutesPerJob"),
  QOS_MIN_LIC(158, "QOSMinLicense"),
  QOS_GRP_BB(159, "QOSGrpBB"),
  QOS_GRP_BB_MIN(160, "QOSGrpBBMinutes"),
  QOS_GRP_BB_RUN_MIN(161, "QOSGrpBBRunMinutes"),
  QOS_MAX_BB_PER_JOB(162, "QOSMaxBBPerJob"),
  QOS_MAX_BB_PER_NODE(163, "QOSMaxBBPerNode"),
  QOS_MAX_BB_PER_USER(164, "QOSMaxBBPerUser"),
  QOS_MAX_BB_MINS_PER_JOB(165, "AssocMaxBBMinutesPerJob"),
  QOS_MIN_BB(166, "QOSMinBB"),
  QOS_MAX_BB_PER_ACCT(168, "MaxBBPerAccount"),
  QOS_MAX_CPU_PER_ACCT(169, "MaxCpuPerAccount"),
  QOS_MAX_ENERGY_PER_ACCT(170, "MaxEnergyPerAccount"),
  QOS_MAX_GRES_PER_ACCT(171, "MaxGRESPerAccount"),
  QOS_MAX_NODE_PER_ACCT(172, "MaxNodePerAccount"),
  QOS_MAX_LIC_PER_ACCT(173, "MaxLicensePerAccount"),
  QOS_MAX_MEM_PER_ACCT(174, "MaxMemoryPerAccount"),
  QOS_MAX_UNK_PER_ACCT(175, "MaxUnknownPerAccount"),
  QOS_MAX_JOB_PER_ACCT(176, "MaxJobsPerAccount"),
  QOS_MAX_SUB_JOB_PER_ACCT(177, "MaxSubmitJobsPerAccount"),
  ASSOC_GRP_BILLING(183, "AssocGrpBilling"),
  ASSOC_GRP_BILLING_MIN(184, "AssocGrpBillingMinutes"),
  ASSOC_GRP_BILLING_RUN_MIN(185, "AssocGrpBillingRunMinutes"),
  ASSOC_MAX_BILLING_PER_JOB(186, "AssocMaxBillingPerJob"),
  ASSOC_MAX_BILLING_PER_NODE(187, "AssocMaxBillingPerNode"),
  ASSOC_MAX_BILLING_MINS_PER_JOB(188, "AssocMaxBillingMinutesPerJob"),
  QOS_GRP_BILLING(189, "QOSGrpBilling"),
  QOS_GRP_BILLING_MIN(190, "QOSGrpBillingMinutes"),
  QOS_GRP_BILLING_RUN_MIN(191, "QOSGrpBillingRunMinutes"),
  QOS_MAX_BILLING_PER_JOB(192, "QOSMaxBillingPerJob"),
  QOS_MAX_BILLING_PER_NODE(193, "QOSMaxBillingPerNode"),
  QOS_MAX_BILLING_PER_USER(194, "QOSMaxBillingPerUser"),
  QOS_MAX_BILLING_MINS_PER_JOB(195, "QOSMaxBillingMinutesPerJob"),
  QOS_MAX_BILLING_PER_ACCT(196, "MaxBillingPerAccount"),
  QOS_MIN_BILLING(197, "QOSMinBilling"),
  QOS_MAX_BB_RUN_MINS_PER_ACCT(201, "MaxBBRunMinsPerAccount"),
  QOS_MAX_BILLING_RUN_MINS_PER_ACCT(202, "MaxBillingRunMinsPerAccount"),
  QOS_MAX_CPU_RUN_MINS_PER_ACCT(203, "MaxCpuRunMinsPerAccount"),
  QOS_MAX_ENERGY_RUN_MINS_PER_ACCT(204, "MaxEnergyRunMinsPerAccount"),
  QOS_MAX_GRES_RUN_MINS_PER_ACCT(205, "MaxGRESRunMinsPerAccount"),
  QOS_MAX_NODE_RUN_MINS_PER_ACCT(206, "MaxNodeRunMinsPerAccount"),
  QOS_MAX_LIC_RUN_MINS_PER_ACCT(207, "MaxLicenseRunMinsPerAccount"),
  QOS_MAX_MEM_RUN_MINS_PER_ACCT(208, "MaxMemoryRunMinsPerAccount"),
  QOS_MAX_UNK_RUN_MINS_PER_ACCT(209, "MaxUnknownRunMinsPerAccount"),
  QOS_MAX_BB_RUN_MINS_PER_USER(210, "MaxBBRunMinsPerUser"),
  QOS_MAX_BILLING_RUN_MINS_PER_USER(211, "MaxBillingRunMinsPerUser"),
  QOS_MAX_CPU_RUN_MINS_PER_USER(212, "MaxCpuRunMinsPerUser"),
  QOS_MAX_ENERGY_RUN_MINS_PER_USER(213, "MaxEnergyRunMinsPerUser"),
  QOS_MAX_GRES_RUN_MINS_PER_USER(214, "MaxGRESRunMinsPerUser"),
  QOS_MAX_NODE_RUN_MINS_PER_USER(215, "MaxNodeRunMinsPerUser"),
  QOS_MAX_LIC_RUN_MINS_PER_USER(216, "MaxLicenseRunMinsPerUser"),
  QOS_MAX_MEM_RUN_MINS_PER_USER(217, "MaxMemoryRunMinsPerUser"),
  QOS_MAX_UNK_RUN_MINS_PER_USER(218, "MaxUnknownRunMinsPerUser");

  private static final Map<Long, JobReason> BY_VALUE =
      Stream.of(values()).collect(Collectors.toUnmodifiableMap(JobReason::value, one -> one));

  private final long value;
  private final String limit;

  JobReason(long value) {
    this(value, null);
  }

  JobReason(long value, String limit) {
    this.value = value;
    this.limit = limit;
  }

  /** Slurm's word for the limit that was met; null if it is none. */
  public String limit() {
    return limit;
  }

  /** The number that Slurm, or the log, knows it by. */
  public long value() {
    return value;
  }

  /**
   * The constant of a number.
   *
   * @throws IllegalArgumentException if there is none
   */
  public static JobReason of(long value) {
    JobReason reason = BY_VALUE.get(value);
    if (reason != null) {
      return reason;
    }
    throw new IllegalArgumentException("no JobReason has the number " + value);
  }
}
