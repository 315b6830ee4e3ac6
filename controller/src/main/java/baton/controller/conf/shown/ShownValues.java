package baton.controller.conf.shown;

import baton.controller.conf.SlurmConf;
import baton.controller.conf.text.ConfKey;
import baton.controller.conf.text.ConfKeys;
import baton.controller.conf.text.ConfSection;
import baton.controller.conf.text.ConfValues;
import baton.controller.model.flag.Words;
import baton.protocol.type.Behaviour;
import baton.protocol.type.Release;
import java.util.List;

/**
 * Values as slurmctld of one release shows them. What Baton itself goes by has the default of the
 * release that it stands in for, whoever asks.
 */
final class ShownValues {
  private final ConfValues values;
  private final Release release;
  private final Release inForce;

  ShownValues(SlurmConf conf, Release release) {
    this.values = conf.values();
    this.release = release;
    this.inForce = conf.release();
  }

  String text(String key) {
    return values.text(key, releaseOf(key));
  }

  private Release releaseOf(String key) {
    boolean honoured =
        ConfKeys.get()
            .find(ConfSection.TOP, key)
            .filter(known -> known.status() == ConfKey.Status.HONOURED)
            .isPresent();
    return honoured ? inForce : release;
  }

  /** The name of a plugin. Those that do nothing may have none. */
  String plugin(String key) {
    String name = text(key);
    return Behaviour.IDLE_PLUGINS_HAVE_NO_NAME.in(release) && Words.contains(name, "none")
        ? null
        : name;
  }

  int u16(String key) {
    return (int) values.number(key, releaseOf(key));
  }

  long u32(String key) {
    return values.number(key, releaseOf(key));
  }

  long u64(String key) {
    return values.number(key, releaseOf(key));
  }

  /** A key that may stand several times; none where the last one alone counts. */
  List<String> list(String key) {
    return Behaviour.SCRIPT_KEYS_ADD_UP.in(release) ? values.list(key) : List.of();
  }

  boolean isSet(String key) {
    return values.isSet(key);
  }
}
