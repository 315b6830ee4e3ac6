package baton.controller.model.flag;

/** A {@link WireFlag} of an unsigned field of 32 or 64 bits, which needs a long in Java. */
public interface LongWireFlag {
  /** The bit, as slurm.h numbers it. */
  long bit();

  /** Whether it is set in that field. */
  default boolean isIn(long field) {
    return (field & bit()) != 0;
  }
}
