package baton.shadow.takeover;

/** A move would not be safe as things stand; nothing was changed. */
public final class MigrationRefused extends Exception {
  private static final long serialVersionUID = 1;

  MigrationRefused(String why) {
    super(why);
  }
}
