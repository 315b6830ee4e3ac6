package baton.controller.replication.identity;

import baton.controller.replication.storage.DamagedDataException;
import baton.protocol.type.Sha256;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;

/**
 * A member's identity: the file {@code member} in its data directory, readable only by SlurmUser
 * and replaced atomically.
 *
 * @param cluster the cluster's identity, in every certificate of it
 * @param group the identity of the replicated group
 * @param name this member's name in the group
 * @param founder whether this member made the group
 * @param admitted whether the group has taken this member in
 * @param peers addresses by id, this member's among them
 * @param formers names that this member had before in the group, and may have in it still; see
 *     {@link baton.controller.replication.membership.MemberReplacement}
 * @param voters ids of those that the group was last known to have; none before that
 * @param authority the cluster's authority
 * @param certificate this member's certificate
 * @param key its key
 */
public record MemberIdentity(
    String cluster,
    UUID group,
    String name,
    boolean founder,
    boolean admitted,
    Map<String, String> peers,
    List<String> formers,
    List<String> voters,
    CertificateAuthority authority,
    X509Certificate certificate,
    PrivateKey key) {

  public static final String FILE = "member";
  private static final String FORMAT = "1";
  private static final String SUM = "sum";

  public MemberIdentity {
    formers = List.copyOf(formers);
    voters = List.copyOf(voters);
    peers = java.util.Collections.unmodifiableMap(new java.util.LinkedHashMap<>(peers));
  }

  /** Makes the first member of a new cluster; admitted once its replica has begun. */
  public static MemberIdentity found(
      UUID group, String name, Map<String, String> peers, Instant now) {
    String cluster = UUID.randomUUID().toString();
    CertificateAuthority authority = CertificateAuthority.found(cluster, now);
    KeyPair keys = Certificates.newKeys();
    X509Certificate certificate = certificate(authority, name, keys, now);
    return new MemberIdentity(
        cluster,
        group,
        name,
        true,
        false,
        peers,
        List.of(),
        List.of(),
        authority,
        certificate,
        keys.getPrivate());
  }

  private static X509Certificate certificate(
      CertificateAuthority authority, String name, KeyPair keys, Instant now) {
    return Certificates.member(
        authority.key().orElseThrow(), authority.certificate(), name, keys.getPublic(), now);
  }

  /** The key of the authority; see {@link CertificateAuthority#key}. */
  public Optional<PrivateKey> authorityKey() {
    return authority.key();
  }

  public String id() {
    return MemberName.id(name);
  }

  /** Returns where others reach this member. */
  public String address() {
    return peers.get(id());
  }

  public MemberIdentity withPeers(Map<String, String> all) {
    return with(admitted, all, formers, voters);
  }

  public MemberIdentity withVoters(List<String> ids) {
    return with(admitted, peers, formers, ids);
  }

  public MemberIdentity asAdmitted() {
    return with(true, peers, List.of(), voters);
  }

  /** Returns this identity for a member that had other names before. */
  public MemberIdentity after(List<String> names) {
    return with(admitted, peers, names, voters);
  }

  /** With another authority, and a certificate of that; it must have its key. */
  public MemberIdentity under(CertificateAuthority other, Instant now) {
    KeyPair keys = Certificates.newKeys();
    return holding(other, certificate(other, name, keys, now), keys.getPrivate());
  }

  /** With what another member has of the authority; a certificate of the same one stays. */
  public MemberIdentity taking(CertificateAuthority given, Instant now) {
    return given.certificate().equals(authority.certificate())
        ? holding(given, certificate, key)
        : under(given, now);
  }

  /** From now on the authority counts alone. */
  public MemberIdentity settled() {
    return holding(authority.settled(), certificate, key);
  }

  private MemberIdentity holding(
      CertificateAuthority whose, X509Certificate shown, PrivateKey own) {
    return new MemberIdentity(
        cluster, group, name, founder, admitted, peers, formers, voters, whose, shown, own);
  }

  private MemberIdentity with(
      boolean isAdmitted, Map<String, String> all, List<String> names, List<String> ids) {
    return new MemberIdentity(
        cluster, group, name, founder, isAdmitted, all, names, ids, authority, certificate, key);
  }

  /** Whether the certificate was made when a clock was ahead; some of others differ a little. */
  public boolean isFromFuture(Instant now) {
    Instant made = certificate.getNotAfter().toInstant().minus(Certificates.MEMBER_LIFE);
    return made.isAfter(now.plus(Certificates.CLOCK_SLACK.dividedBy(2)));
  }

  /** Returns a sentence with the certificate's times and this machine's. */
  public String outOfTime(Instant now) {
    return Certificates.times(certificate, now);
  }

  /** Returns this identity with a new key and certificate; it must have the authority's key. */
  public MemberIdentity renewed(Instant now) {
    return under(authority, now);
  }

  /**
   * Reads a data directory's identity.
   *
   * @return nothing when it has none
   * @throws DamagedDataException when there is one that is not what was written
   * @throws IOException when it cannot be used otherwise
   */
  public static Optional<MemberIdentity> load(Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    Properties all = new Properties();
    try {
      all.load(new StringReader(new String(Files.readAllBytes(file), StandardCharsets.UTF_8)));
      String sum = all.getProperty(SUM);
      if (sum != null && !sum.equals(sum(all))) {
        throw new DamagedDataException(file, "its checksum does not match");
      }
      if (sum != null && !FORMAT.equals(all.getProperty("format"))) {
        throw new IOException(file + ": this version of Baton does not support the file's format");
      }
      return Optional.of(read(all));
    } catch (IllegalArgumentException | GeneralSecurityException e) {
      throw new DamagedDataException(file, "it cannot be read: " + e.getMessage());
    }
  }

  private static MemberIdentity read(Properties all) throws GeneralSecurityException {
    return new MemberIdentity(
        require(all, "cluster"),
        UUID.fromString(require(all, "group")),
        require(all, "name"),
        Boolean.parseBoolean(require(all, "founder")),
        Boolean.parseBoolean(require(all, "admitted")),
        PeerAddress.parseList(require(all, "peers"))
            .orElseThrow(() -> new IllegalArgumentException("peers")),
        words(all, "formers"),
        words(all, "voters"),
        CertificateAuthority.of(names(all)),
        Certificates.parse(bytes(all, "certificate")),
        Certificates.privateKey(bytes(all, "key")));
  }

  private static Map<String, String> names(Properties all) {
    Map<String, String> names = new TreeMap<>();
    all.stringPropertyNames().forEach(name -> names.put(name, all.getProperty(name)));
    return names;
  }

  private static List<String> words(Properties all, String key) {
    String text = all.getProperty(key, "");
    return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
  }

  /** Over all else, in the order of the names. */
  private static String sum(Properties all) {
    StringBuilder text = new StringBuilder();
    for (String name : new TreeSet<>(all.stringPropertyNames())) {
      if (!name.equals(SUM)) {
        text.append(name).append('=').append(all.getProperty(name)).append('\n');
      }
    }
    return Hex.of(Sha256.of(text.toString().getBytes(StandardCharsets.UTF_8)));
  }

  private static String require(Properties all, String key) {
    String value = all.getProperty(key);
    if (value == null) {
      throw new IllegalArgumentException("no " + key);
    }
    return value;
  }

  private static byte[] bytes(Properties all, String key) {
    return Base64.getDecoder().decode(require(all, key));
  }

  /** Writes it; on disk when this returns. */
  public void save(Path directory) throws IOException {
    Properties all = new Properties();
    all.setProperty("format", FORMAT);
    all.setProperty("cluster", cluster);
    all.setProperty("group", group.toString());
    all.setProperty("name", name);
    all.setProperty("founder", Boolean.toString(founder));
    all.setProperty("admitted", Boolean.toString(admitted));
    all.setProperty("peers", PeerAddress.list(peers));
    all.setProperty("formers", String.join(",", formers));
    all.setProperty("voters", String.join(",", voters));
    Base64.Encoder base64 = Base64.getEncoder();
    try {
      all.setProperty("certificate", base64.encodeToString(certificate.getEncoded()));
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
    authority.fields().forEach(all::setProperty);
    all.setProperty("key", base64.encodeToString(key.getEncoded()));
    all.setProperty(SUM, sum(all));
    StringWriter text = new StringWriter();
    all.store(text, "Keys of this controller and of its cluster: keep them to yourself.");
    write(directory, text.toString().getBytes(StandardCharsets.UTF_8));
  }

  private static void write(Path directory, byte[] content) throws IOException {
    Files.createDirectories(directory);
    Path temporary = directory.resolve(FILE + ".tmp");
    Files.deleteIfExists(temporary);
    FileAttribute<?> own =
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));
    try (FileChannel channel =
        FileChannel.open(
            temporary, EnumSet.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE), own)) {
      ByteBuffer buffer = ByteBuffer.wrap(content);
      while (buffer.hasRemaining()) {
        channel.write(buffer);
      }
      channel.force(true);
    }
    Files.move(
        temporary,
        directory.resolve(FILE),
        StandardCopyOption.ATOMIC_MOVE,
        StandardCopyOption.REPLACE_EXISTING);
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
