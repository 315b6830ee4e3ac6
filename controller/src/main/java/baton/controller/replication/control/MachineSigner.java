package baton.controller.replication.control;

import java.util.regex.Pattern;

/** How a machine that is no controller proves who asks: it puts its name to a digest. */
@FunctionalInterface
public interface MachineSigner {
  /** How such a proof begins; a name and a code follow. */
  String PREFIX = "machine1.";

  Pattern FORM = Pattern.compile("machine1\\.[A-Za-z0-9_-]{1,63}\\.[0-9a-f]{128}");

  /** Returns {@link #PREFIX}, the machine's name, a point, and the code in hex. */
  String proof(byte[] digest);

  /** Whether something has the form of one. */
  static boolean isProof(String text) {
    return FORM.matcher(text).matches();
  }
}
