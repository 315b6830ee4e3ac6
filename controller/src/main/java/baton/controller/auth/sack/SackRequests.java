package baton.controller.auth.sack;

import baton.controller.auth.slurm.Claims;
import baton.controller.auth.slurm.SlurmTokens;
import baton.controller.auth.slurm.TokenContext;
import baton.controller.dispatch.credential.IdentitySource;
import baton.controller.host.LocalSockets;
import baton.protocol.buffer.WireReader;
import baton.protocol.buffer.WireWriter;
import baton.protocol.type.Bytes;
import baton.protocol.type.Gid;
import baton.protocol.type.Uid;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Answers the one request of a connection, for the user whom the kernel names as its peer.
 *
 * <p>A request is a u16 version, a u32 length that counts itself, a u32 type and the arguments. The
 * same from 23.11 to 26.05 (src/common/sack_api.c).
 */
public final class SackRequests {
  private static final long CREATE = 64001;
  private static final long VERIFY = 64002;
  private static final int HEAD_BYTES = Short.BYTES + Integer.BYTES;

  /** A token with a few thousand groups fits. */
  private static final int MOST_BYTES = 1 << 17;

  private final SlurmTokens tokens;
  private final Optional<IdentitySource> users;

  /**
   * @param users describes the user in each token, for use_client_ids
   */
  public SackRequests(SlurmTokens tokens, Optional<IdentitySource> users) {
    this.tokens = tokens;
    this.users = users;
  }

  /** Blocks. Malformed arguments fail with WireException. */
  void answer(int socket, Uid user, Gid group) throws IOException {
    int length = ByteBuffer.wrap(LocalSockets.read(socket, HEAD_BYTES)).getInt(Short.BYTES);
    if (length < 2 * Integer.BYTES || length > MOST_BYTES) {
      throw new IOException("a request of " + Integer.toUnsignedString(length) + " bytes");
    }
    WireReader in =
        new WireReader(Unpooled.wrappedBuffer(LocalSockets.read(socket, length - Integer.BYTES)));
    ByteBuf reply = Unpooled.buffer();
    WireWriter out = new WireWriter(reply);
    long type = in.u32("type");
    if (type == CREATE) {
      out.string("token", create(in, user, group));
    } else if (type == VERIFY) {
      String token = in.string("token", MOST_BYTES);
      out.i32("returnCode", token != null && tokens.isValidFor(user, token) ? 0 : -1);
    } else {
      throw new IOException("a request of unknown type " + type);
    }
    LocalSockets.write(socket, ByteBufUtil.getBytes(reply));
  }

  private String create(WireReader in, Uid user, Gid group) {
    Uid reader = Uid.of(in.u32("reader"));
    Bytes payload = in.bytes("payload", MOST_BYTES);
    Claims claims =
        Claims.of(TokenContext.SACK, user, group, reader)
            .withPayload(payload == null ? Bytes.EMPTY : payload);
    Claims described =
        users.map(source -> claims.withIdentity(source.identity(user, group))).orElse(claims);
    return tokens.sign(described).orElse(null);
  }
}
