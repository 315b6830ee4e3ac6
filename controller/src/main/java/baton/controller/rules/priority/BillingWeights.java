package baton.controller.rules.priority;

import baton.controller.model.TresKind;
import baton.controller.rules.tres.OtherTres;
import baton.protocol.type.BasicTres;
import java.util.List;
import java.util.Locale;

/** TRESBillingWeights as slurm.conf and scontrol write them: {@code CPU=1.0,Mem=0.25G}. */
public final class BillingWeights {
  private static final String UNITS = "kmgtp";

  private BillingWeights() {}

  /**
   * True if each item names a resource that is counted, and a number with or without a unit.
   *
   * @param counted resources that have a weight besides the basic ones
   * @param signed true if a weight may be less than nothing
   */
  public static boolean areValid(String text, List<TresKind> counted, boolean signed) {
    if (text.isEmpty()) {
      return true;
    }
    for (String item : text.toLowerCase(Locale.ROOT).split(",", -1)) {
      int equals = item.indexOf('=');
      if (equals < 0 || !isCounted(item.substring(0, equals).trim(), counted)) {
        return false;
      }
      if (!isWeight(item.substring(equals + 1).trim(), signed)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isCounted(String name, List<TresKind> counted) {
    return BasicTres.NAMES.contains(name)
        || counted.stream().map(OtherTres::name).anyMatch(name::equalsIgnoreCase);
  }

  private static boolean isWeight(String text, boolean signed) {
    boolean unit = !text.isEmpty() && UNITS.indexOf(text.charAt(text.length() - 1)) >= 0;
    String number = unit ? text.substring(0, text.length() - 1) : text;
    String digits = signed && number.startsWith("-") ? number.substring(1) : number;
    return digits.matches("[0-9]{1,12}(\\.[0-9]{0,12})?|\\.[0-9]{1,12}");
  }
}
