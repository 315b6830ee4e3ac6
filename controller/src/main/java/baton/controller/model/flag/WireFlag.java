package baton.controller.model.flag;

/** One bit of a flag field on the wire. */
public interface WireFlag {
  /** The bit, as slurm.h numbers it. */
  int bit();

  /** Whether it is set in that field. */
  default boolean isIn(long field) {
    return (field & bit()) != 0;
  }
}
