/**
 * Small immutable values used in messages, such as ids, host lists and bitmaps. {@code Behaviour}
 * lists the differences between Slurm releases.
 */
package baton.protocol.type;
