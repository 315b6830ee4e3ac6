package baton.controller.replication.control;

import baton.controller.replication.identity.Certificates;
import baton.controller.replication.identity.Hex;
import baton.controller.replication.identity.JoinToken;
import baton.controller.replication.identity.MemberIdentity;
import baton.controller.replication.identity.PeerAddress;
import baton.controller.replication.identity.SingleKeyManager;
import baton.controller.replication.identity.Trust;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * A blocking control endpoint client, one request per connection. The server authenticates with a
 * credential bound to the connection's certificate, or by its certificate authority.
 */
public final class ControlClient {
  private static final int CONNECT_MILLIS = 1000;
  private static final int LONGEST_ANSWER_BYTES = 64 << 10;
  private static final int HEAD_BYTES = 1 + Long.BYTES;
  private static final int BUFFER_BYTES = 16 << 10;
  private static final SecureRandom RANDOM = new SecureRandom();

  private ControlClient() {}

  /** How a side proves itself. */
  private interface Proof {
    /** Called before anything is sent. */
    String ofRequest(
        ControlMessage request, X509Certificate[] shown, byte[] fingerprint, String nonce)
        throws IOException;

    /** Called before anything that was answered counts. */
    void check(ControlMessage answer, byte[] fingerprint, String nonce) throws IOException;
  }

  /** Asks as root or SlurmUser of this Slurm cluster. */
  public static ControlMessage ask(
      String address, Map<String, String> fields, Trust trust, Duration atMost) throws IOException {
    return ask(address, fields, Optional.empty(), new Sealed(trust), atMost);
  }

  /** The same on a connection that is there already. */
  public static ControlMessage ask(SSLSocket socket, Map<String, String> fields, Trust trust)
      throws IOException {
    return exchange(socket, Frame.Kind.CONTROL, fields, new Sealed(trust));
  }

  /** Asks with a token. */
  public static ControlMessage ask(
      String address, Map<String, String> fields, JoinToken token, Duration atMost)
      throws IOException {
    return ask(
        address,
        fields,
        Optional.empty(),
        new ByAuthority(List.of(token.authority()), token.text()),
        atMost);
  }

  /** Asks as a member. */
  public static ControlMessage ask(
      String address, Map<String, String> fields, MemberIdentity member, Duration atMost)
      throws IOException {
    return ask(
        address,
        fields,
        Optional.of(member),
        new ByAuthority(member.authority().believed(), ""),
        atMost);
  }

  /**
   * Asks as one that was, is or will be a member, for whom munge vouches: a certificate of one that
   * was removed is good for weeks.
   *
   * @param mutual whether who answers must have munge's word for it, too; one of an earlier version
   *     does not give it
   */
  public static ControlMessage ask(
      String address,
      Map<String, String> fields,
      MemberIdentity member,
      Trust trust,
      boolean mutual,
      Duration atMost)
      throws IOException {
    Proof proof = new Vouched(member.authority().believed(), trust, mutual);
    return ask(address, fields, Optional.of(member), proof, atMost);
  }

  /**
   * Asks as a machine of the cluster, or as one that has a token for it.
   *
   * @param authority SHA-256 of the cluster's authority, in hex: nobody else is told anything
   */
  public static ControlMessage ask(
      SSLSocket socket, Map<String, String> fields, String authority, MachineSigner machine)
      throws IOException {
    return exchange(socket, Frame.Kind.CONTROL, fields, new Signed(authority, machine));
  }

  /**
   * Whether a controller has an authority that came after a member's, and believes that member no
   * more: its record is from before the authority was replaced.
   */
  public static boolean isLater(String address, MemberIdentity member, Trust trust, Duration atMost)
      throws IOException {
    try (SSLSocket socket = connect(address, Optional.empty(), atMost)) {
      boolean isLater = member.authority().isBefore(shown(socket));
      ControlMessage told = ask(socket, Map.of(ControlField.OPERATION, ControlField.PROBE), trust);
      String authority = told.get(ControlField.AUTHORITY);
      return isLater && !authority.isEmpty() && !authority.endsWith(ControlField.CHANGING);
    }
  }

  private static ControlMessage ask(
      String address,
      Map<String, String> fields,
      Optional<MemberIdentity> member,
      Proof proof,
      Duration atMost)
      throws IOException {
    try (SSLSocket socket = connect(address, member, atMost)) {
      return exchange(socket, Frame.Kind.CONTROL, fields, proof);
    }
  }

  /**
   * Connects, whoever is there: that is proven by what is said then.
   *
   * @param member whose certificate is shown; empty to come as a guest
   * @param atMost how long an answer may take
   */
  public static SSLSocket connect(String address, Optional<MemberIdentity> member, Duration atMost)
      throws IOException {
    Socket plain = new Socket();
    boolean connected = false;
    try {
      plain.setTcpNoDelay(true);
      reach(plain, address);
      plain.setSoTimeout((int) atMost.toMillis());
      SSLContext context = SSLContext.getInstance("TLSv1.3");
      KeyManager[] keys =
          member.map(own -> new KeyManager[] {SingleKeyManager.of(own)}).orElse(null);
      context.init(keys, new TrustManager[] {new LaterChecked()}, RANDOM);
      SSLSocket socket =
          (SSLSocket) context.getSocketFactory().createSocket(plain, "baton", 1, true);
      socket.setEnabledProtocols(new String[] {"TLSv1.3"});
      socket.startHandshake();
      connected = true;
      return socket;
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    } catch (IllegalArgumentException unresolved) {
      throw new IOException("unknown host: " + address, unresolved);
    } finally {
      if (!connected) {
        plain.close();
      }
    }
  }

  private static void reach(Socket socket, String address) throws IOException {
    try {
      socket.connect(PeerAddress.resolve(address), CONNECT_MILLIS);
    } catch (SocketTimeoutException e) {
      throw new ConnectException("the host does not respond"); // unlike one that is slow afterwards
    }
  }

  /** Comes as an administrator: questions may be asked on the connection then. */
  static void enter(SSLSocket socket, Trust trust) throws IOException {
    exchange(socket, Frame.Kind.ENTER, Map.of(), new Sealed(trust));
  }

  private static X509Certificate[] shown(SSLSocket socket) throws IOException {
    Certificate[] chain = socket.getSession().getPeerCertificates();
    return Arrays.copyOf(chain, chain.length, X509Certificate[].class);
  }

  private static ControlMessage exchange(
      SSLSocket socket, Frame.Kind kind, Map<String, String> fields, Proof proof)
      throws IOException {
    X509Certificate[] shown = shown(socket);
    byte[] fingerprint = Certificates.fingerprint(shown[0]);
    byte[] random = new byte[16];
    RANDOM.nextBytes(random);
    String nonce = Hex.of(random);
    Map<String, String> all = new TreeMap<>(fields);
    all.put(ControlField.NONCE, nonce);
    ControlMessage bare = new ControlMessage(all, "");
    String who = proof.ofRequest(bare, shown, fingerprint, nonce);
    ControlMessage answer =
        ControlMessage.decode(
            ask(socket, kind, new ControlMessage(all, who).encode(), LONGEST_ANSWER_BYTES));
    proof.check(answer, fingerprint, nonce);
    return answer;
  }

  /**
   * Asks one thing on a connection.
   *
   * @param longest what an answer may have, in bytes
   * @throws IOException with the other end's words, if it does not answer
   */
  public static byte[] ask(SSLSocket socket, Frame.Kind kind, byte[] body, int longest)
      throws IOException {
    DataOutputStream out =
        new DataOutputStream(new BufferedOutputStream(socket.getOutputStream(), BUFFER_BYTES));
    out.writeInt(HEAD_BYTES + body.length);
    out.writeByte(kind.code());
    out.writeLong(1);
    out.write(body);
    out.flush();
    DataInputStream in = new DataInputStream(socket.getInputStream());
    int length = in.readInt();
    if (length < HEAD_BYTES || length > longest) {
      throw new IOException("invalid reply length: " + length + " bytes");
    }
    int answered = in.readUnsignedByte();
    in.readLong();
    byte[] said = in.readNBytes(length - HEAD_BYTES);
    if (answered != Frame.Kind.ANSWER.code()) {
      throw new IOException(new String(said, StandardCharsets.UTF_8));
    }
    return said;
  }

  /** Munge on both sides. */
  private record Sealed(Trust trust) implements Proof {
    @Override
    public String ofRequest(
        ControlMessage request, X509Certificate[] shown, byte[] fingerprint, String nonce)
        throws IOException {
      return trust.seal(
          request.digest(ControlField.REQUEST, fingerprint, nonce), trust.slurmUser());
    }

    @Override
    public void check(ControlMessage answer, byte[] fingerprint, String nonce) throws IOException {
      Trust.Opened opened = trust.open(answer.proof());
      ControlMessage bare = new ControlMessage(answer.fields(), "");
      if (!trust.isAdministrator(opened.uid())
          || !MessageDigest.isEqual(
              opened.payload(), bare.digest(ControlField.ANSWER, fingerprint, nonce))) {
        throw new IOException("the peer is not a controller of this cluster");
      }
    }
  }

  /** The server's certificate is of the one authority. */
  private record ByAuthority(List<String> authorities, String word) implements Proof {
    @Override
    public String ofRequest(
        ControlMessage request, X509Certificate[] shown, byte[] fingerprint, String nonce)
        throws IOException {
      checkAuthority(shown, authorities);
      return word;
    }

    @Override
    public void check(ControlMessage answer, byte[] fingerprint, String nonce) {
      // the connection is with a member: that was checked before the request
    }
  }

  /** The same, and munge besides. */
  private record Vouched(List<String> authorities, Trust trust, boolean mutual) implements Proof {
    @Override
    public String ofRequest(
        ControlMessage request, X509Certificate[] shown, byte[] fingerprint, String nonce)
        throws IOException {
      checkAuthority(shown, authorities);
      try {
        return new Sealed(trust).ofRequest(request, shown, fingerprint, nonce);
      } catch (IOException noMunge) {
        if (mutual) {
          throw noMunge;
        }
        return ""; // who has just joined by a token may have none yet
      }
    }

    @Override
    public void check(ControlMessage answer, byte[] fingerprint, String nonce) throws IOException {
      if (mutual) {
        new Sealed(trust).check(answer, fingerprint, nonce);
      }
    }
  }

  /** The same, and the visitor puts his name to what he asks. */
  private record Signed(String authority, MachineSigner machine) implements Proof {
    @Override
    public String ofRequest(
        ControlMessage request, X509Certificate[] shown, byte[] fingerprint, String nonce)
        throws IOException {
      checkAuthority(shown, List.of(authority));
      return machine.proof(request.digest(ControlField.REQUEST, fingerprint, nonce));
    }

    @Override
    public void check(ControlMessage answer, byte[] fingerprint, String nonce) {
      // as above
    }
  }

  private static void checkAuthority(X509Certificate[] shown, List<String> authorities)
      throws IOException {
    try {
      Certificates.check(shown, authorities);
    } catch (CertificateExpiredException | CertificateNotYetValidException e) {
      throw new IOException(
          Certificates.times(shown[0], Instant.now()) + ": " + Certificates.SET_CLOCKS, e);
    } catch (CertificateException e) {
      throw new IOException(e.getMessage(), e);
    } catch (GeneralSecurityException e) {
      throw new IOException("its certificate is invalid: " + e.getMessage(), e);
    }
  }

  /** Lets the handshake pass: the proof is asked for before anything that is answered counts. */
  public static final class LaterChecked extends X509ExtendedTrustManager {
    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, java.net.Socket socket) {}

    @Override
    public void checkServerTrusted(
        X509Certificate[] chain, String type, javax.net.ssl.SSLEngine engine) {}

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) {}

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, java.net.Socket socket)
        throws CertificateException {
      throw new CertificateException("this is a client");
    }

    @Override
    public void checkClientTrusted(
        X509Certificate[] chain, String type, javax.net.ssl.SSLEngine engine)
        throws CertificateException {
      throw new CertificateException("this is a client");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type)
        throws CertificateException {
      throw new CertificateException("this is a client");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
