/**
 * Checks a job against a partition's access rules and limits. Start at {@code PartitionAdmission}.
 */
package baton.controller.rules.partition;
