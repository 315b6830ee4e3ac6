package baton.controller.rules.accounting;

import baton.controller.model.DbdMessage;
import baton.protocol.buffer.WireException;
import baton.protocol.message.MessageType;
import baton.protocol.net.frame.PersistentMessage;
import baton.protocol.type.Bytes;
import baton.protocol.type.Release;
import java.util.Optional;

/** Messages to slurmdbd in the release of whoever sends them, which may be a later one by now. */
public final class PackedMessages {
  private PackedMessages() {}

  /** What the message is; nothing if no release knows it. */
  public static Optional<MessageType> type(DbdMessage message) {
    return Release.of(message.protocolVersion())
        .flatMap(release -> PersistentMessage.type(message.message(), release));
  }

  /**
   * The message as that release packs it.
   *
   * @throws WireException if that release cannot say it, or if it is of none
   */
  public static Bytes in(Release release, DbdMessage message) {
    if (message.protocolVersion() == release.protocolVersion()) {
      return message.message();
    }
    Release packedFor =
        Release.of(message.protocolVersion())
            .orElseThrow(() ->
                new WireException(
                    "DbdMessage", "protocolVersion", 0, "" + message.protocolVersion()));
    return PersistentMessage.encode(
        PersistentMessage.decode(message.message(), packedFor), release);
  }
}
