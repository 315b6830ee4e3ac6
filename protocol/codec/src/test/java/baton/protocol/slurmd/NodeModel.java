package baton.protocol.slurmd;

import baton.protocol.type.Release;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Instant;

/**
 * What all nodes have in common, and where they are: node 1 at 10.78.0.1, and 250 in each row of
 * addresses, so that a line of slurm.conf can name them in a range.
 *
 * @param release what they speak
 * @param cpus cores of each
 * @param gpus GPUs of each
 * @param memoryMib memory of each
 * @param epilog whether jobs have an epilog, whose end is told
 * @param started when their slurmd started
 */
record NodeModel(
    Release release, int cpus, int gpus, long memoryMib, boolean epilog, Instant started) {
  static final int IN_A_ROW = 250;
  private static final int BYTE = 0xff;

  /** The address of the node with that number, from 1 on. */
  static InetAddress address(int number) {
    int row = (number - 1) / IN_A_ROW;
    int place = (number - 1) % IN_A_ROW + 1;
    try {
      return InetAddress.getByAddress(new byte[] {10, 78, (byte) row, (byte) place});
    } catch (UnknownHostException impossible) {
      throw new AssertionError(impossible);
    }
  }

  /** The number of the node with that address. */
  static int number(InetAddress address) {
    byte[] bytes = address.getAddress();
    return (bytes[2] & BYTE) * IN_A_ROW + (bytes[3] & BYTE);
  }
}
