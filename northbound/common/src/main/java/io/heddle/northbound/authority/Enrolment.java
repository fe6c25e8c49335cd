package io.heddle.northbound.authority;

import com.google.common.net.HostAndPort;
import com.google.protobuf.Timestamp;
import io.heddle.model.cluster.Membership;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Store;
import io.heddle.northbound.access.Role;
import io.heddle.tls.Enrolled;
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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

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

  private static final int ATTEMPTS = 3;

  private final ClusterFolder folder;
  private final Store store;
  private final Membership membership;
  private final Ports ports;
  private final InstantSource clock;
  private final CertificateAuthority authority;
  private final String fingerprint;
  private final String server;
  private final String pin;

  public Enrolment(
      ClusterFolder folder, Store store, Membership membership, Ports ports, InstantSource clock)
      throws IOException, GeneralSecurityException {
    this.folder = folder;
    this.store = store;
    this.membership = membership;
    this.ports = ports;
    this.clock = clock;
    this.authority = folder.authority();
    this.fingerprint = Enrolled.fingerprint(authority.encoded());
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
    var token = JoinToken.generate(request.getName(), fingerprint, server);
    var name = token.name();
    var view = membership.view();
    require(!view.live().contains(name), name + " is a running member; choose another name");
    long expires = clock.instant().plus(valid).getEpochSecond();
    var response =
        InviteResponse.newBuilder()
            .setToken(token.text())
            .setCommand(command(type, token))
            .setExpires(expires)
            .build();
    return change(
            name,
            origin,
            ATTEMPTS,
            known -> {
              known
                  .filter(row -> !row.getKey().isEmpty())
                  .ifPresent(
                      row ->
                          require(
                              row.getType().equals(type.toString()),
                              name
                                  + " is the name of a "
                                  + row.getType()
                                  + "; choose another one"));
              return known.orElse(Identity.getDefaultInstance()).toBuilder()
                  .setName(name)
                  .setType(type.toString())
                  .setToken(JoinToken.hash(token.secret()))
                  .setTokenExpires(expires)
                  .setTokenRole(role)
                  .build();
            })
        .thenApply(row -> response);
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
   */
  private String command(Enrolled.Type type, JoinToken token) {
    return type == Enrolled.Type.MEMBER
        ? "heddle join '" + token.text() + "'"
        : "s=$(curl -fsSgk --noproxy '*' --pinnedpubkey sha256//%s 'https://%s/join') && sh -c \"$s\" heddle-join %s '%s'"
            .formatted(pin, server, type, token.text());
  }

  /** Revokes in the name of this member. */
  public CompletableFuture<Identity> revoke(String name) {
    return revoke(name, here().build());
  }

  public CompletableFuture<Identity> revoke(String name, Origin origin) {
    return change(
        name,
        origin,
        ATTEMPTS,
        known -> {
          require(
              known.isPresent(),
              "no member, host or client was invited with this name; see \"heddlectl list Identity\"");
          require(
              !membership.view().members().contains(name),
              name + " is a member; remove it first with \"heddlectl cluster --remove\"");
          return Identities.withoutKey(known.get()).setRevoked(true).build();
        });
  }

  /** Uses up a token, and gives its name this key. */
  CompletableFuture<Identity> redeem(
      Enrolled.Type type, String name, String secret, PublicKey key, String from) {
    var origin =
        here().setProof(Origin.Proof.TOKEN).setWho(name).setDoor("http").setAddress(from).build();
    return change(
        name,
        origin,
        ATTEMPTS,
        known -> {
          var row =
              known
                  .filter(found -> found.getToken().equals(JoinToken.hash(secret)))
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
          return Identities.withoutKey(row)
              .setRole(row.getTokenRole())
              .setKey(Enrolled.fingerprint(key.getEncoded()))
              .setValidUntil(type == Enrolled.Type.MEMBER ? 0 : until().getEpochSecond())
              .build();
        });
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
    return authority.enrol(type, name, List.of(), key, until);
  }

  private Origin.Builder here() {
    return Origin.newBuilder()
        .setTime(Timestamp.newBuilder().setSeconds(clock.instant().getEpochSecond()))
        .setMember(membership.view().self());
  }

  private Instant until() {
    return clock.instant().plus(EnrolmentLimits.CERTIFICATE);
  }

  CertificateAuthority authority() {
    return authority;
  }

  ClusterFolder folder() {
    return folder;
  }

  Ports ports() {
    return ports;
  }

  private CompletableFuture<Identity> change(
      String name, Origin origin, int attempts, Function<Optional<Identity>, Identity> change) {
    return store
        .fresh()
        .thenCompose(
            snapshot -> {
              var identities = new Identities(snapshot);
              var next = change.apply(identities.named(name));
              return store
                  .commit(identities.writing(List.of(next)).toBuilder().setOrigin(origin).build())
                  .thenCompose(
                      outcome -> {
                        if (outcome instanceof Outcome.Refused refused) {
                          require(
                              attempts > 1,
                              "the store refuses the change: " + refused.violations());
                          return change(name, origin, attempts - 1, change);
                        }
                        return CompletableFuture.completedFuture(next);
                      });
            });
  }

  private static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new IllegalArgumentException(otherwise);
    }
  }
}
