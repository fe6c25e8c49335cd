package io.heddle.northbound.authority;

import com.google.common.base.Joiner;
import com.google.common.base.Splitter;
import com.google.common.net.HostAndPort;
import io.heddle.northbound.access.PrivateFile;
import io.heddle.northbound.access.Role;
import io.heddle.tls.Enrolled;
import io.heddle.tls.Pem;
import io.heddle.tls.TlsFiles;
import io.heddle.v1.Identity;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The folder {@code cluster} in a member's data: the authority, the member's key and certificate,
 * and the settings that {@code heddle create} or {@code join} chose. The launcher reads the
 * settings as defaults of the environment.
 */
public record ClusterFolder(Path path) {
  public static final String NAME = "cluster";
  public static final String SETTINGS = "settings";

  /** The files that a new machine needs. It creates its own key. */
  public static final List<String> BACKED_UP = List.of("ca.pem", "ca-key.pem", SETTINGS);

  private static final int HTTP_PORT = 9655;
  private static final Splitter LIST = Splitter.onPattern("[\\s,]+").omitEmptyStrings();
  public static final String MEMBER = "HEDDLE_CLUSTER_MEMBER";
  public static final String MEMBERS = "HEDDLE_CLUSTER_MEMBERS";

  /** A member renews its certificate at this age. */
  private static final Duration RENEWAL = EnrolmentLimits.CERTIFICATE.dividedBy(3);

  public static ClusterFolder in(Path data) {
    return new ClusterFolder(data.resolve(NAME));
  }

  /** Whether the folder is complete, and this user may read it. */
  public boolean exists() {
    return Files.isReadable(path.resolve(SETTINGS));
  }

  public TlsFiles tls() {
    return TlsFiles.of(
        path.resolve("certificate.pem"), path.resolve("key.pem"), path.resolve("ca.pem"));
  }

  CertificateAuthority authority() throws IOException {
    return CertificateAuthority.read(path);
  }

  /** Identifies the authority in tokens. */
  public String fingerprint() throws IOException, GeneralSecurityException {
    return Enrolled.fingerprint(authority().encoded());
  }

  /** Creates an authority unless the folder has one. */
  public void createAuthority() throws IOException, GeneralSecurityException {
    var unused = CertificateAuthority.in(path, "Cluster authority", EnrolmentLimits.AUTHORITY);
  }

  /** Keeps the authority of the cluster that this member joins. */
  public void copyAuthority(String certificates, String key) throws IOException {
    PrivateFile.write(path.resolve("ca.pem"), certificates);
    PrivateFile.write(path.resolve("ca-key.pem"), key);
  }

  /** Returns the keys in PEM. There are several while the authority is replaced. */
  String authorityKeys() throws IOException {
    return Files.readString(path.resolve("ca-key.pem"));
  }

  /** Returns the files {@link #BACKED_UP}, by name. */
  public Map<String, String> backUp() throws IOException {
    var files = new TreeMap<String, String>();
    for (var name : BACKED_UP) {
      files.put(name, Files.readString(path.resolve(name)));
    }
    return files;
  }

  /** Returns the member's public key, after creating the pair if there is none. */
  PublicKey key() throws IOException, GeneralSecurityException {
    var file = path.resolve("public.pem");
    if (!Files.exists(file)) {
      var pair = CertificateAuthority.pair();
      PrivateFile.write(
          tls().key().file(),
          CertificateAuthority.pem("PRIVATE KEY", pair.getPrivate().getEncoded()));
      PrivateFile.write(
          file, CertificateAuthority.pem("PUBLIC KEY", pair.getPublic().getEncoded()));
    }
    return CertificateAuthority.publicKey(Files.readString(file));
  }

  /**
   * Completes a folder that has an authority.
   *
   * @param members "HOST:PORT" of each member, including this one
   */
  public void configure(String member, SortedMap<String, String> members, Instant now)
      throws IOException, GeneralSecurityException {
    var address = HostAndPort.fromString(members.get(member)).getHost();
    certify(member, address, furtherNames(), now);
    var settings = new Properties();
    settings.setProperty(MEMBER, member);
    settings.setProperty("HEDDLE_TLS_CERTIFICATE", tls().certificate().file().toString());
    settings.setProperty("HEDDLE_TLS_KEY", tls().key().file().toString());
    settings.setProperty("HEDDLE_TLS_AUTHORITIES", tls().authorities().file().toString());
    for (var endpoint :
        List.of(
            "OPENFLOW", "OVSDB", "GRPC", "HTTP", "NORTHBOUND", "SOUTHBOUND", "METRICS", "WEB")) {
      settings.setProperty("HEDDLE_" + endpoint + "_ADDRESS", address);
      settings.setProperty("HEDDLE_" + endpoint + "_TLS", "true");
    }
    settings.setProperty("HEDDLE_CLUSTER_TLS", "true");
    settings.setProperty("HEDDLE_HTTP_PORT", "" + HTTP_PORT);
    write(settings, members);
  }

  public Properties settings() throws IOException {
    var settings = new Properties();
    try (var in = Files.newInputStream(path.resolve(SETTINGS))) {
      settings.load(in);
    }
    return settings;
  }

  /** Tells heddlectl on this machine the port of the gRPC API. */
  public void noteApiPort(int port) throws IOException {
    if (!apiPort().equals(Optional.of("" + port))) {
      PrivateFile.write(path.resolve("port"), "" + port);
    }
  }

  public Optional<String> apiPort() throws IOException {
    var file = path.resolve("port");
    return Files.exists(file) ? Optional.of(Files.readString(file).strip()) : Optional.empty();
  }

  /** Deletes the keys of a set-up that has failed, so that the next one does not use them. */
  public void clearIfIncomplete() throws IOException {
    if (!Files.exists(path.resolve(SETTINGS))) {
      for (var name : List.of("ca.pem", "ca-key.pem", "key.pem", "public.pem", "certificate.pem")) {
        Files.deleteIfExists(path.resolve(name));
      }
    }
  }

  public String member() throws IOException {
    return settings().getProperty(MEMBER, "");
  }

  /** Returns "HOST:PORT" of each member that the next start will expect. */
  public SortedMap<String, String> members() throws IOException {
    return members(settings().getProperty(MEMBERS, ""));
  }

  /** Reads "NAME=HOST:PORT" of each member. Commas or spaces separate them. */
  public static SortedMap<String, String> members(String list) {
    return new TreeMap<>(LIST.withKeyValueSeparator('=').split(list));
  }

  static String list(SortedMap<String, String> members) {
    return Joiner.on(',').withKeyValueSeparator('=').join(members);
  }

  public void replaceMembers(SortedMap<String, String> members) throws IOException {
    write(settings(), members);
  }

  private void write(Properties settings, SortedMap<String, String> members) throws IOException {
    settings.setProperty(MEMBERS, list(members));
    PrivateFile.write(
        path.resolve(SETTINGS),
        out -> settings.store(out, "Heddle rewrites this file. The environment overrides it."));
  }

  /** The address of this member, without a port. */
  public String address() throws IOException {
    return HostAndPort.fromString(members().getOrDefault(member(), "")).getHost();
  }

  /**
   * Renews the member's certificate if it is due, or from a replaced authority. The key stays, so
   * one file changes.
   */
  public boolean renew(Instant now) throws IOException, GeneralSecurityException {

    var due = now.plus(EnrolmentLimits.CERTIFICATE).minus(RENEWAL);
    if (Pem.certificates(Files.readString(tls().certificate().file())).stream()
            .limit(1)
            .anyMatch(certificate -> certificate.getNotAfter().toInstant().isAfter(due))
        && isCertifiedByAuthority()) {
      return false;
    }
    certify(member(), address(), furtherNames(), now);
    return true;
  }

  /**
   * Replaces the further DNS names and IP addresses in the member's certificate.
   *
   * @param list separated by commas or spaces
   */
  public void nameAlso(String list, Instant now) throws IOException, GeneralSecurityException {
    var names = LIST.splitToStream(list).map(name -> name.replaceAll("[\\[\\]]|\\.$", "")).toList();
    if (!names.equals(furtherNames())) {
      certify(member(), address(), names, now);
      PrivateFile.write(path.resolve("names"), String.join("\n", names));
    }
  }

  /** Whether the member's certificates fit the present step of an {@link AuthorityReplacement}. */
  boolean isCertifiedByAuthority() throws IOException, GeneralSecurityException {
    var authority = authority();
    var chain = Pem.certificates(Files.readString(tls().certificate().file()));
    return chain.size() == (authority.crossCertificate().isPresent() ? 2 : 1)
        && chain
            .getFirst()
            .getIssuerX500Principal()
            .equals(authority.certificate().getSubjectX500Principal());
  }

  private List<String> furtherNames() throws IOException {
    var file = path.resolve("names");
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  private void certify(String member, String address, List<String> further, Instant now)
      throws IOException, GeneralSecurityException {
    var authority = authority();
    var chain =
        authority.enrol(
            Enrolled.Type.MEMBER,
            member,
            Stream.concat(Stream.of(address), further.stream()).toList(),
            key(),
            now.plus(EnrolmentLimits.CERTIFICATE));
    var cross = authority.crossCertificate();
    if (cross.isPresent()) {
      chain += CertificateAuthority.pem("CERTIFICATE", cross.get().getEncoded());
    }
    PrivateFile.write(tls().certificate().file(), chain);
  }

  /** Makes this member the only one, and keeps the identities for an empty store. */
  public void recover() throws IOException {
    if (!isRecovering()) {
      if (!Files.exists(path.resolve("identities"))) {
        throw new IOException(
            "this member has neither rows nor identities; name a backup with --from");
      }
      Files.copy(path.resolve("identities"), path.resolve("recovered"));
      keepSettings();
    }
    replaceMembers(new TreeMap<>(Map.of(member(), members().get(member()))));
  }

  /** Copies the settings, which name the former members. */
  public void keepSettings() throws IOException {
    PrivateFile.write(path.resolve(SETTINGS + ".old"), Files.readString(path.resolve(SETTINGS)));
  }

  public void endRecovery() throws IOException {
    Files.deleteIfExists(path.resolve("recovered"));
  }

  /**
   * The identities from before a recovery. A restore leaves them out, so that it undoes no
   * revocation.
   */
  List<Identity> recovered() throws IOException {
    return identities(path.resolve("recovered"));
  }

  /** The identities as this member has seen them last. They survive the loss of its store. */
  List<Identity> identities() throws IOException {
    return identities(path.resolve(isRecovering() ? "recovered" : "identities"));
  }

  /** Whether the store waits for a restore after {@link #recover}. */
  public boolean isRecovering() {
    return Files.exists(path.resolve("recovered"));
  }

  /** Returns the row of this member. */
  Identity own() throws IOException, GeneralSecurityException {
    return Identity.newBuilder()
        .setName(member())
        .setType(Enrolled.Type.MEMBER.toString())
        .setRole(Role.ADMIN.toString())
        .setKey(Enrolled.fingerprint(key().getEncoded()))
        .build();
  }

  private static List<Identity> identities(Path file) throws IOException {
    var identities = new ArrayList<Identity>();
    if (Files.exists(file)) {
      var in = new ByteArrayInputStream(Files.readAllBytes(file));
      while (in.available() > 0) {
        identities.add(Identity.parseDelimitedFrom(in));
      }
    }
    return identities;
  }

  /** The revision at which the store had the {@link #identities}, if it is known. */
  Optional<Long> identitiesRevision() throws IOException {
    var file = path.resolve("identities-revision");
    return Files.exists(file) && !isRecovering()
        ? Optional.of(Long.parseLong(Files.readString(file).strip()))
        : Optional.empty();
  }

  void replaceIdentities(List<Identity> identities, long revision) throws IOException {
    PrivateFile.write(
        path.resolve("identities"),
        out -> {
          for (var identity : identities) {
            identity.writeDelimitedTo(out);
          }
        });
    PrivateFile.write(path.resolve("identities-revision"), "" + revision);
  }
}
