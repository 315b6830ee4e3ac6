package baton.dist.client;

import baton.controller.auth.request.RequestBinding;
import baton.protocol.auth.AuthPlugin;
import baton.protocol.type.Bytes;
import baton.protocol.type.Release;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Credentials of auth/slurm, from the sack socket of sackd or of another Slurm daemon on this host.
 * The sockets and the format are those of 23.11 to 26.05 (src/common/sack_api.c).
 */
final class SackCredentials implements Credentials {
  private static final int CREATE = 64001;
  private static final int ANY_READER = -1;
  private static final int MOST_TOKEN_BYTES = 1 << 17;

  private final List<String> sockets;

  SackCredentials(String cluster, Map<String, String> environment) {
    String named = environment.get("SLURM_SACK_SOCKET");
    sockets =
        named != null
            ? List.of(named)
            : List.of(
                "/run/slurm-" + cluster + "/sack.socket",
                "/run/slurm/sack.socket",
                "/run/slurmctld/sack.socket",
                "/run/slurmdbd/sack.socket");
  }

  @Override
  public Optional<String> authorization(RequestBinding request) throws ApiFailure {
    StringBuilder tried = new StringBuilder();
    for (String path : sockets) {
      try (SocketChannel socket = SocketChannel.open(UnixDomainSocketAddress.of(path))) {
        return Credentials.header(AuthPlugin.SLURM, create(socket, request.payload()));
      } catch (IOException e) {
        tried.append("\n  ").append(path).append(": ").append(e.getMessage());
      }
    }
    throw ApiFailure.unanswered(
        "The cluster uses auth/slurm, but no sackd gives a credential on this host:"
            + tried
            + "\nRun this on a login node, or use --url with a token in BATON_TOKEN.");
  }

  private static String create(SocketChannel socket, Bytes payload) throws IOException {
    int length = 4 * Integer.BYTES + payload.length();
    ByteBuffer request =
        ByteBuffer.allocate(Short.BYTES + length)
            .putShort((short) Release.NEWEST.protocolVersion())
            .putInt(length)
            .putInt(CREATE)
            .putInt(ANY_READER)
            .putInt(payload.length())
            .put(payload.asByteBuffer());
    Channels.newOutputStream(socket).write(request.array());
    DataInputStream reply = new DataInputStream(Channels.newInputStream(socket));
    int tokenBytes = reply.readInt();
    if (tokenBytes <= 0 || tokenBytes > MOST_TOKEN_BYTES) {
      throw new IOException("it made no token");
    }
    byte[] token = new byte[tokenBytes];
    reply.readFully(token);
    // without the final NUL
    return new String(token, 0, tokenBytes - 1, StandardCharsets.US_ASCII);
  }
}
