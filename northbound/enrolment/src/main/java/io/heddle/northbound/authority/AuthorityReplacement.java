package io.heddle.northbound.authority;

import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.northbound.access.PrivateFile;
import io.heddle.tls.Enrolled;
import io.heddle.tls.TlsPeer;
import io.heddle.v1.AuthorityChange;
import io.heddle.v1.Identity;
import io.heddle.v1.Operation;
import io.heddle.v1.Origin;
import io.heddle.v1.Transaction;
import io.heddle.v1.api.AuthorityStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Replaces the cluster's authority in the steps of an {@link AuthorityChange}. A step begins when
 * all machines have reported the last one, so each accepts all others at any time.
 *
 * <p>Some clients, such as Incus 7.0, trust only the first authority of their file. That is the old
 * one until they renew in step 2, so members present a cross certificate during that step.
 */
public final class AuthorityReplacement {
  static final UUID ROW =
      UUID.nameUUIDFromBytes("AuthorityChange".getBytes(StandardCharsets.UTF_8));

  private final ClusterFolder folder;
  private final Store store;
  private final Path keyFile;

  AuthorityReplacement(ClusterFolder folder, Store store) {
    this.folder = folder;
    this.store = store;
    this.keyFile = folder.path().resolve("ca-key.pem");
  }

  /**
   * Also begins anew in the first step if this member lacks the new key: its holder may be lost.
   */
  public CompletableFuture<AuthorityStatus> begin(Origin origin) {
    return store
        .fresh()
        .thenCompose(
            rows -> {
              try {
                var present = current(rows);
                if (present.isPresent()
                    && (present.get().getStep() > 1
                        || key(present.get().getNewCertificate()).isPresent())) {
                  return status();
                }

                return store
                    .commit(writing(rows, Edit.put(ROW, prepare())).setOrigin(origin).build())
                    .thenCompose(this::begun);
              } catch (IOException | GeneralSecurityException e) {
                return CompletableFuture.failedFuture(e);
              }
            });
  }

  /** Resumes a replacement that a recovery has ended, because machines may use either authority. */
  private AuthorityChange prepare() throws IOException, GeneralSecurityException {
    var signer = folder.authority();
    var trusted = TrustedAuthorities.in(folder).certificates();
    if (trusted.size() == 2) {
      var other = TrustedAuthorities.decode(trusted.get(1));
      if (Enrolled.firstAuthority(other).equals(Enrolled.firstAuthority(signer.certificate()))) {
        if (CertificateAuthority.precedes(other, signer.certificate())) {
          return change(trusted.get(1), trusted.get(0), 2);
        } else if (key(trusted.get(1)).isPresent()) {
          return change(trusted.get(0), trusted.get(1), 1);
        }
      }
    }
    var next = signer.successor();
    addKey(next.privateKey());
    return change(
        TrustedAuthorities.encode(signer.asPredecessor()),
        TrustedAuthorities.encode(next.certificate()),
        1);
  }

  private static AuthorityChange change(String old, String next, int step) {
    return AuthorityChange.newBuilder()
        .setOldCertificate(old)
        .setNewCertificate(next)
        .setStep(step)
        .build();
  }

  private CompletableFuture<AuthorityStatus> begun(Outcome outcome) {
    if (outcome instanceof Outcome.Refused refused) {
      throw new IllegalArgumentException("the store refuses the change: " + refused.violations());
    }
    return status();
  }

  public CompletableFuture<AuthorityStatus> status() {
    return store
        .fresh()
        .thenApply(
            rows -> {
              try {
                return AuthorityStatus.newBuilder()
                    .setFingerprint(folder.fingerprint())
                    .setExpires(
                        folder.authority().certificate().getNotAfter().toInstant().getEpochSecond())
                    .setStep(current(rows).map(AuthorityChange::getStep).orElse(0))
                    .addAllMissing(
                        current(rows).map(change -> missing(change, rows)).orElse(List.of()))
                    .build();
              } catch (IOException | GeneralSecurityException e) {
                throw new CompletionException(e);
              }
            });
  }

  static Optional<AuthorityChange> current(Snapshot rows) {
    return rows.get(AuthorityChange.class, ROW);
  }

  static List<String> missing(AuthorityChange change, Snapshot rows) {
    var stamp = TrustedAuthorities.during(change).stamp();
    return rows.values(Identity.class)
        .filter(row -> !row.getKey().isEmpty() && !row.getAuthorities().equals(stamp))
        .map(Identity::getName)
        .sorted()
        .toList();
  }

  static Transaction nextStep(AuthorityChange change, Snapshot rows) {
    return writing(
            rows,
            change.getStep() == TrustedAuthorities.LAST_STEP
                ? Edit.delete(AuthorityChange.class, ROW)
                : Edit.put(ROW, change.toBuilder().setStep(change.getStep() + 1).build()))
        .build();
  }

  private static Transaction.Builder writing(Snapshot rows, Operation edit) {
    long version = rows.row(AuthorityChange.class, ROW).map(Row::version).orElse(0L);
    return Edit.observation(edit).toBuilder()
        .addPreconditions(Edit.unchanged(AuthorityChange.class, ROW, version));
  }

  /** The lines that tell a host or client its authorities; none outside a replacement. */
  String announcement() throws IOException, GeneralSecurityException {
    if (current(store.snapshot()).isEmpty()) {
      return "";
    }
    var trusted = TrustedAuthorities.in(folder);
    return "stamp "
        + trusted.stamp()
        + "\nauthority "
        + String.join("\nauthority ", trusted.certificates())
        + "\n";
  }

  /**
   * The rows decide on the caller's key, because a thief of the old authority can sign any name.
   */
  String keysFor(TlsPeer peer) throws IOException {
    var members = folder.members();
    if (new Identities(store.snapshot())
        .proved(peer)
        .filter(
            row ->
                row.getType().equals(Enrolled.Type.MEMBER.toString())
                    && members.containsKey(row.getName()))
        .isEmpty()) {
      throw new IllegalArgumentException("this needs the certificate of a member");
    }
    return Files.readString(keyFile);
  }

  Optional<String> key(String certificate) throws IOException, GeneralSecurityException {
    return CertificateAuthority.keyOf(
        TrustedAuthorities.decode(certificate), Files.readString(keyFile));
  }

  synchronized void addKey(String key) throws IOException {
    PrivateFile.write(keyFile, Files.readString(keyFile) + key);
  }

  /**
   * Brings the folder to a step. Each file is replaced as a whole, and a crash between two is
   * harmless.
   */
  synchronized void apply(AuthorityChange change) throws IOException, GeneralSecurityException {
    var trusted = TrustedAuthorities.during(change);
    var key =
        key(trusted.certificates().get(0))
            .orElseThrow(() -> new IOException("this member lacks the key that signs"));
    if (!trusted.equals(TrustedAuthorities.in(folder))) {
      PrivateFile.write(folder.tls().authorities().file(), trusted.pem());
    }
    if (change.getStep() == TrustedAuthorities.LAST_STEP
        && !key.equals(Files.readString(keyFile))) {
      PrivateFile.write(keyFile, key);
    }
  }
}
