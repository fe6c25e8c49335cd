package io.heddle.northbound.authority;

import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.northbound.access.Role;
import io.heddle.tls.Enrolled;
import io.heddle.tls.TlsPeer;
import io.heddle.v1.Chassis;
import io.heddle.v1.Identity;
import io.heddle.v1.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** What the {@link Identity} rows of one revision allow. */
record Identities(Snapshot snapshot) {
  List<Identity> all() {
    return snapshot.values(Identity.class).toList();
  }

  Optional<Identity> named(String name) {
    return snapshot.get(Identity.class, uuid(name));
  }

  /** Returns the invitation for many hosts that has this secret. */
  Optional<Identity> sharedInvitation(String secret) {
    var hash = JoinToken.hash(secret);
    return snapshot
        .values(Identity.class)
        .filter(row -> row.hasTokenUses() && row.getToken().equals(hash))
        .findAny();
  }

  /** Whether a host answers to the name; ports may request a chassis by its hostname. */
  boolean isChassis(String name) {
    return snapshot
        .values(Chassis.class)
        .anyMatch(row -> row.getName().equals(name) || row.getHostname().equals(name));
  }

  /** Returns the role of an enrolled peer. */
  Optional<Role> role(TlsPeer peer) {
    return proved(peer).flatMap(identity -> Role.of(identity.getRole()));
  }

  /**
   * Returns why a peer must not connect as a host. Certificates of other authorities have no rows.
   */
  Optional<String> refusedHost(TlsPeer peer) {
    var type = peer.enrolled().map(Enrolled::type);
    if (type.isEmpty() || (type.get() == Enrolled.Type.HOST && proved(peer).isPresent())) {
      return Optional.empty();
    }
    var why =
        type.get() == Enrolled.Type.HOST ? "is revoked or replaced" : "is that of a " + type.get();
    return Optional.of(
        "the certificate of "
            + peer
            + " "
            + why
            + "; stop the host, or run \"heddlectl invite host\" for it");
  }

  /**
   * Refuses only keys that are known to be replaced: a member with old rows must still hear a new
   * leader.
   */
  Optional<String> refusedMember(TlsPeer peer) {
    return peer.enrolled()
        .flatMap(
            enrolled ->
                peer.names().stream()
                    .findFirst()
                    .flatMap(this::named)
                    .filter(row -> row.getFormerKeysList().contains(enrolled.key())))
        .map(row -> "it is a former member " + peer + "; stop it");
  }

  /** Returns the row without its key, role and token. */
  static Identity.Builder withoutKey(Identity row) {
    var next =
        Identity.newBuilder()
            .setName(row.getName())
            .setType(row.getType())
            .addAllFormerKeys(row.getFormerKeysList());
    boolean member = row.getType().equals(Enrolled.Type.MEMBER.toString());
    return member && !row.getKey().isEmpty() ? next.addFormerKeys(row.getKey()) : next;
  }

  /** Returns the row that has the peer's key. */
  Optional<Identity> proved(TlsPeer peer) {
    return peer.enrolled()
        .flatMap(
            enrolled ->
                peer.names().stream()
                    .findFirst()
                    .flatMap(this::named)
                    .filter(
                        row ->
                            row.getKey().equals(enrolled.key())
                                && row.getType().equals(enrolled.type().toString())));
  }

  /** Returns a transaction that fails if one of these rows has changed since this revision. */
  Transaction writing(List<Identity> identities) {
    var transaction = Transaction.newBuilder().setObservation(true);
    for (var identity : identities) {
      var uuid = uuid(identity.getName());
      long version = snapshot.row(Identity.class, uuid).map(Row::version).orElse(0L);
      transaction
          .addPreconditions(Edit.unchanged(Identity.class, uuid, version))
          .addOperations(Edit.put(uuid, identity));
    }
    return transaction.build();
  }

  private static UUID uuid(String name) {
    return UUID.nameUUIDFromBytes(("Identity " + name).getBytes(StandardCharsets.UTF_8));
  }
}
