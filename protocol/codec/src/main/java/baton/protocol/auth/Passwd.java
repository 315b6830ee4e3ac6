package baton.protocol.auth;

import baton.protocol.type.Uid;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.NativeLong;
import com.sun.jna.ptr.PointerByReference;
import java.util.Optional;

/** Looks users up through the name service switch. The JDK has no call that gives their number. */
public final class Passwd {
  private static final int ENTRY_BYTES = 256;
  private static final int TEXT_BYTES = 1 << 16;

  private Passwd() {}

  /** As in Slurm, a number that is nobody's name is a uid. */
  public static Optional<Uid> uidOf(String user) {
    try (Memory entry = new Memory(ENTRY_BYTES);
        Memory texts = new Memory(TEXT_BYTES)) {
      PointerByReference found = new PointerByReference();
      NativeLibrary.getInstance("c")
          .getFunction("getpwnam_r")
          .invokeInt(new Object[] {user, entry, texts, new NativeLong(TEXT_BYTES), found});
      if (found.getValue() != null) {
        // struct passwd begins with two strings: the name and the password
        return Optional.of(Uid.of(Integer.toUnsignedLong(entry.getInt(2L * Native.POINTER_SIZE))));
      }
    }
    return user.matches("\\d{1,9}") ? Optional.of(Uid.of(Long.parseLong(user))) : Optional.empty();
  }
}
