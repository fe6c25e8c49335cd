package io.heddle.northbound.authority;

import com.google.common.net.HostAndPort;
import com.google.protobuf.Timestamp;
import io.heddle.model.cluster.Membership;
import io.heddle.model.store.Store;
import io.heddle.northbound.access.Role;
import io.heddle.tls.Enrolled;
import io.heddle.tls.TlsPeer;
import io.heddle.v1.Identity;
import io.heddle.v1.Origin;
import io.heddle.v1.api.InviteRequest;
import io.heddle.v1.api.InviteResponse;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The cluster's own authority: it invites, certifies and revokes. Each member has its key, and the
 * rows decide which public key a name has. Futures fail with {@link IllegalArgumentException} if a
 * request is refused.
 */
public final class Enrolment {
  /**
   * The ports that machines are told. All members use the same ones.
   *
   * @param manager for the OVSDB of hosts
   */
  public record Ports(int http, int grpc, int manager) {}

  /** Daily renewals of all hosts would otherwise be as many commits. */
  private static final Duration NOTED_RENEWALS = Duration.ofDays(7);

  private final ClusterFolder folder;
  private final Store store;
  private final Membership membership;
  private final Ports ports;
  private final InstantSource clock;
  private final AuthorityReplacement replacement;
  private final String server;
  private final String pin;
  private final IdentityCommits commits;

  public Enrolment(
      ClusterFolder folder, Store store, Membership membership, Ports ports, InstantSource clock)
      throws IOException, GeneralSecurityException {
    this.folder = folder;
    this.store = store;
    this.membership = membership;
    this.ports = ports;
    this.clock = clock;
    this.commits = new IdentityCommits(store);
    this.replacement = new AuthorityReplacement(folder, store);
    // An unusable authority must stop the start.
    var unused = folder.authority();
    this.server = HostAndPort.fromParts(folder.address(), ports.http()).toString();
    this.pin =
        Base64.getEncoder()
            .encodeToString(
                HexFormat.of().parseHex(Enrolled.fingerprint(folder.key().getEncoded())));
  }

  /** Invites in the name of this member. */
  public CompletableFuture<InviteResponse> invite(InviteRequest request) {
    return invite(request, here().build());
  }

  public CompletableFuture<InviteResponse> invite(InviteRequest request, Origin origin) {
    return CompletableFuture.completedFuture(request).thenCompose(asked -> inviting(asked, origin));
  }

  private CompletableFuture<InviteResponse> inviting(InviteRequest request, Origin origin) {
    var type =
        Enrolled.Type.of(request.getType())
            .orElseThrow(
                () -> new IllegalArgumentException("the type must be member, host or client"));
    var valid =
        request.getValidSeconds() == 0
            ? EnrolmentLimits.TOKEN
            : Duration.ofSeconds(Integer.toUnsignedLong(request.getValidSeconds()));
    require(
        valid.compareTo(EnrolmentLimits.LONGEST_TOKEN) <= 0,
        "a token is valid for at most " + EnrolmentLimits.LONGEST_TOKEN.toDays() + " days");
    require(
        ports.http() != 0, "machines join through the HTTP endpoint; set http.port and http.tls");
    var role = role(type, request.getRole());
    var token =
        JoinToken.generate(JoinToken.validName(type, request.getName()), fingerprint(), server);
    var name = token.name();
    var view = membership.view();
    require(!view.live().contains(name), name + " is a running member; choose another name");
    long expires = clock.instant().plus(valid).getEpochSecond();
    var response =
        InviteResponse.newBuilder()
            .setToken(token.text())
            .setCommand(command(type, token) + (request.hasUses() ? " --name \"$(uname -n)\"" : ""))
            .setExpires(expires)
            .build();
    return commits
        .change(
            origin,
            identities -> {
              var known = identities.named(name).orElse(Identity.getDefaultInstance());
              require(
                  known.getKey().isEmpty()
                      || (known.getType().equals(type.toString()) && !request.hasUses()),
                  name + " is the name of a " + known.getType() + "; choose another one");
              var row =
                  known.toBuilder()
                      .setName(name)
                      .setType(type.toString())
                      .setToken(JoinToken.hash(token.secret()))
                      .setTokenExpires(expires)
                      .setTokenRole(role)
                      .clearTokenUses();
              if (request.hasUses()) {
                row.setTokenUses(uses(request, type, identities));
              }
              return List.of(row.build());
            })
        .thenApply(rows -> response);
  }

  private static int uses(InviteRequest request, Enrolled.Type type, Identities identities) {
    require(type == Enrolled.Type.HOST, "only hosts can share an invitation");
    require(
        request.getUses() > 0 && request.getUses() <= EnrolmentLimits.USES,
        "an invitation is for 1 to " + EnrolmentLimits.USES + " hosts");
    require(
        !identities.isChassis(request.getName()),
        request.getName() + " is the name of a host; choose another one");
    return request.getUses();
  }

  private static String role(Enrolled.Type type, String wanted) {
    if (type == Enrolled.Type.CLIENT) {
      return Role.of(wanted.toLowerCase(Locale.ROOT))
          .orElseThrow(
              () ->
                  new IllegalArgumentException(
                      "a client needs a role: read, agent, write or admin"))
          .toString();
    }
    require(wanted.isEmpty(), "only clients are invited with a role");
    return type == Enrolled.Type.MEMBER ? Role.ADMIN.toString() : "";
  }

  /**
   * curl checks a pinned key also with -k. In a pipe, the shell would hide that curl has failed.
   * The shell itself runs echo, so no process has the token of a host or client as an argument.
   */
  private String command(Enrolled.Type type, JoinToken token) {
    return type == Enrolled.Type.MEMBER
        ? "heddle join '" + token.text() + "'"
        : "s=$(curl -fsSgk --noproxy '*' --pinnedpubkey sha256//%s 'https://%s/join') && echo '%s' | sh -c \"$s\" heddle-join %s --token-file -"
            .formatted(pin, server, token.text(), type);
  }

  /** Revokes in the name of this member. */
  public CompletableFuture<Identity> revoke(String name) {
    return revoke(name, here().build());
  }

  public CompletableFuture<Identity> revoke(String name, Origin origin) {
    return commits
        .change(
            origin,
            identities -> {
              var known = identities.named(name);
              require(
                  known.isPresent(),
                  "no member, host or client was invited with this name; see \"heddlectl list Identity\"");
              require(
                  !membership.view().members().contains(name),
                  name + " is a member; remove it first with \"heddlectl cluster --remove\"");
              return List.of(revoked(known.get()));
            })
        .thenApply(rows -> rows.get(0));
  }

  /**
   * Revokes the key of a host or client at its own request. A key that has ended changes nothing.
   *
   * @param careful whether the last gateway of a router port is refused
   */
  CompletableFuture<?> leave(TlsPeer peer, String from, boolean careful) {
    return commits.change(
        byHttp(Origin.Proof.CERTIFICATE, peer.toString(), from),
        identities -> {
          require(
              peer.enrolled().filter(one -> one.type() != Enrolled.Type.MEMBER).isPresent(),
              "this needs the certificate of an invited host or client");
          var own = identities.proved(peer);
          own.filter(row -> careful)
              .flatMap(row -> new LastGateway(row.getName(), identities.snapshot()).objection())
              .ifPresent(why -> require(false, why));
          return own.map(Enrolment::revoked).stream().toList();
        });
  }

  /** Notes which authorities a machine has, while they are replaced. */
  CompletableFuture<?> report(TlsPeer peer, String stamp) {
    return commits.change(
        Origin.getDefaultInstance(),
        identities -> {
          var row = identities.proved(peer);
          require(row.isPresent(), "this needs the certificate of an invited machine");
          require(stamp.matches("[0-9a-f]{64}"), "the body must be the stamp of a renewal");
          return AuthorityReplacement.current(identities.snapshot()).isEmpty()
                  || row.get().getAuthorities().equals(stamp)
              ? List.of()
              : List.of(row.get().toBuilder().setAuthorities(stamp).build());
        });
  }

  private static Identity revoked(Identity row) {
    return Identities.withoutKey(row).setRevoked(true).build();
  }

  /** Uses a token, and gives the name this key. */
  CompletableFuture<?> redeem(
      Enrolled.Type type, String name, String secret, PublicKey key, String from) {
    return commits.change(
        byHttp(Origin.Proof.TOKEN, name, from),
        identities -> {
          var row =
              identities
                  .named(name)
                  .filter(found -> found.getToken().equals(JoinToken.hash(secret)))
                  .or(() -> identities.sharedInvitation(secret))
                  .orElseThrow(
                      () ->
                          new IllegalArgumentException(
                              "the token is unknown, replaced or used; run \"heddlectl invite\" again"));
          require(
              row.getType().equals(type.toString()),
              "the token is for a " + row.getType() + ", not for a " + type);
          var expires = Instant.ofEpochSecond(row.getTokenExpires());
          require(
              clock.instant().isBefore(expires),
              "the token expired at " + expires + "; run \"heddlectl invite\" again");
          var admitted =
              Identities.withoutKey(row)
                  .setName(JoinToken.validName(type, name))
                  .setRole(row.getTokenRole())
                  .setKey(Enrolled.fingerprint(key.getEncoded()))
                  .setValidUntil(type == Enrolled.Type.MEMBER ? 0 : until().getEpochSecond());
          return row.hasTokenUses()
              ? List.of(admitted.clearFormerKeys().build(), usedBy(name, row, identities))
              : List.of(admitted.build());
        });
  }

  private Identity usedBy(String name, Identity invitation, Identities identities) {
    require(
        invitation.getTokenUses() > 0,
        "the invitation has admitted all its hosts; run \"heddlectl invite\" again");
    require(
        identities.named(name).isEmpty()
            && !identities.isChassis(name)
            && !membership.view().members().contains(name),
        "the name %1$s is or was in use; choose another --name, or run \"heddlectl invite host %1$s\""
            .formatted(name));
    return invitation.toBuilder().setTokenUses(invitation.getTokenUses() - 1).build();
  }

  private Origin byHttp(Origin.Proof proof, String name, String from) {
    return here().setProof(proof).setWho(name).setDoor("http").setAddress(from).build();
  }

  /**
   * Certifies the key that a host or client has joined with. The caller needs no proof, because the
   * result is useless without the private key. So a machine recovers after any time offline, and
   * without a majority.
   */
  String certificate(Enrolled.Type type, String name, PublicKey key)
      throws IOException, GeneralSecurityException {
    var identities = new Identities(store.snapshot());
    var row =
        identities
            .named(name)
            .filter(
                found -> type != Enrolled.Type.MEMBER && found.getType().equals(type.toString()))
            .filter(found -> found.getKey().equals(Enrolled.fingerprint(key.getEncoded())))
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "the key is unknown, replaced or revoked; run \"heddlectl invite\" again"));
    var until = until();
    if (Math.abs(until.getEpochSecond() - row.getValidUntil()) > NOTED_RENEWALS.toSeconds()) {
      // If this fails, the next renewal is noted.
      var unused =
          store.commit(
              identities.writing(
                  List.of(row.toBuilder().setValidUntil(until.getEpochSecond()).build())));
    }
    return folder.authority().enrol(type, name, List.of(), key, until);
  }

  private Origin.Builder here() {
    return Origin.newBuilder()
        .setTime(Timestamp.newBuilder().setSeconds(clock.instant().getEpochSecond()))
        .setMember(membership.view().self());
  }

  private Instant until() {
    return clock.instant().plus(EnrolmentLimits.CERTIFICATE);
  }

  private String fingerprint() {
    try {
      return folder.fingerprint();
    } catch (IOException | GeneralSecurityException e) {
      throw new CompletionException(e);
    }
  }

  public AuthorityReplacement replacement() {
    return replacement;
  }

  ClusterFolder folder() {
    return folder;
  }

  Ports ports() {
    return ports;
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
