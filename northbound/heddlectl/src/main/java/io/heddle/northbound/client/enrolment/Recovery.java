package io.heddle.northbound.client.enrolment;

import io.heddle.model.schema.FormatVersion;
import io.heddle.model.state.Configuration;
import io.heddle.model.state.Snapshot;
import io.heddle.model.state.SnapshotFile;
import io.heddle.model.store.StoreReader;
import io.heddle.northbound.authority.ClusterFolder;
import io.heddle.northbound.authority.RecoveredIdentities;
import io.heddle.northbound.client.argument.PassphraseOption;
import io.heddle.northbound.client.file.BackupFile;
import io.heddle.tls.Enrolled;
import io.heddle.tls.Pem;
import io.heddle.v1.Identity;
import io.heddle.v1.UnconfirmedCommit;
import java.io.EOFException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The command {@code heddle recover}. Its result is a new cluster of one member, which the former
 * members cannot join with their stores. It changes no file before all checks have passed.
 */
final class Recovery {
  @Option(
      names = "--from",
      paramLabel = "BACKUP",
      description = "take the rows from this backup file or store directory")
  private Optional<Path> from = Optional.empty();

  @Option(
      names = "--keys",
      paramLabel = "BACKUP",
      description = "take the CA from this backup instead")
  private Optional<Path> keys = Optional.empty();

  @Option(
      names = "--address",
      paramLabel = "ADDRESS",
      description = "the IP address of this machine, if no former member had it")
  private Optional<String> address = Optional.empty();

  @Option(
      names = "--discard-data",
      description = "accept a backup that is empty or older than the store; implies --salvage")
  private boolean discard;

  @Option(names = "--salvage", description = SavedStore.SALVAGE)
  private boolean salvage;

  @Mixin private PassphraseOption passphrase = new PassphraseOption();

  private record Backup(Snapshot rows, Map<String, String> keys) {}

  /** Returns the message for the user. */
  String run(Installation installation, PrintWriter out)
      throws IOException, GeneralSecurityException, InterruptedException {
    if (from.isEmpty() && (keys.isPresent() || discard)) {
      throw new IllegalArgumentException("--keys and --discard-data need --from");
    }
    var secret = passphrase.read();
    // Scheduled backups are not encrypted, so the passphrase may be only for the keys beside them.
    boolean plainRows = keys.isPresent() && from.filter(Recovery::isEncrypted).isEmpty();
    var backup = from.map(file -> read(file, secret.filter(given -> !plainRows), out));
    var authority =
        keys.map(file -> read(file, secret, out))
            .or(() -> backup)
            .filter(one -> !one.keys().isEmpty());
    var folder = installation.folder();
    var members = members(installation, authority);
    if (folder.exists() && installation.hasMajority()) {
      throw new IllegalArgumentException(
          "the cluster has a majority, and needs no recovery; \"heddle resync\" repairs one member, and \"heddlectl restore\" brings a backup back");
    }
    var running = members.runningOthers();
    if (!running.isEmpty()) {
      throw stillRunning(String.join(" and ", running));
    }
    boolean created = folder.exists() || authority.isPresent();
    if (!created) {
      checkWithoutAuthority(installation, members, backup);
    }
    var endpoint =
        created
            ? Optional.of(address.map(OwnAddress::endpoint).orElseGet(members::endpointHere))
            : Optional.<String>empty();
    var message = new StringBuilder();
    installation.change(
        () -> {
          if (created && members.runs(members.self())) {
            throw stillRunning(members.self());
          }
          var rows =
              backup.isPresent()
                  ? Optional.of(newer(backup.get().rows(), installation, out))
                  : own(installation, out);
          if (rows.isEmpty()) {
            folder.recover();
            folder.configure(
                members.self(),
                new TreeMap<>(Map.of(members.self(), endpoint.orElseThrow())),
                Instant.now());
            installation.seedStore(Snapshot.empty(), out);
            message.append(
                "This member had no rows. Hosts are refused until \"heddlectl restore\" has brought the networks back.");
            return;
          }
          if (created) {
            seedMember(rows.get(), installation, authority, members, endpoint.orElseThrow(), out);
          } else {
            installation.seedStore(rows.get(), out);
          }
          for (var row : rows.get().rows(UnconfirmedCommit.class).values()) {
            out.println(
                "Revision "
                    + row.as(UnconfirmedCommit.class).getRevision()
                    + " now counts as confirmed.");
          }
          message.append(
              "This is the only member now, with the rows of revision "
                  + rows.get().revision()
                  + ".");
        });
    return message.toString();
  }

  private static boolean isEncrypted(Path file) {
    return !Files.isDirectory(file) && BackupFile.isEncrypted(file);
  }

  private Backup read(Path file, Optional<String> secret, PrintWriter out) {
    try {
      if (Files.isDirectory(file)) {
        if (secret.isPresent()) {
          throw new IOException("a folder is not encrypted; leave out --passphrase-file");
        }
        return new Backup(new SavedStore(file).read(salvage || discard, out), Map.of());
      }
      var content = BackupFile.read(file, secret);
      var rows = SnapshotFile.read(content.rows().newInput());
      var refusal = FormatVersion.OWN.refuses(FormatVersion.of(rows));
      if (refusal.isPresent()) {
        throw new IOException(refusal.get());
      }
      return new Backup(rows, content.keys());
    } catch (IOException e) {
      throw new IllegalArgumentException(
          file
              + " cannot be read: "
              + (e instanceof EOFException ? "it is incomplete" : e.getMessage()),
          e);
    }
  }

  private static ListedMembers members(Installation installation, Optional<Backup> authority)
      throws IOException {
    var folder = installation.folder();
    if (authority.isPresent() && !folder.exists()) {
      var settings = new Properties();
      settings.load(new StringReader(authority.get().keys().get(ClusterFolder.SETTINGS)));
      return ListedMembers.of(settings);
    }
    if (authority.isPresent()
        && !firstAuthority(authority.get().keys()).equals(firstAuthority(folder.backUp()))) {
      throw new IllegalArgumentException(
          "this machine is a member of another cluster than that of the backup; stop Heddle and rename "
              + folder.path());
    }
    return ListedMembers.of(installation.settings());
  }

  /** A backup may be older than a replacement of the authority. */
  private static Optional<String> firstAuthority(Map<String, String> files) throws IOException {
    try {
      return Pem.certificates(files.get("ca.pem")).stream()
          .findFirst()
          .map(Enrolled::firstAuthority);
    } catch (GeneralSecurityException e) {
      throw new IOException("ca.pem is damaged: " + e.getMessage(), e);
    }
  }

  private static IllegalArgumentException stillRunning(String names) {
    return new IllegalArgumentException(
        "Heddle still runs on "
            + names
            + "; stop it there, and recover on the member with the newest revision");
  }

  private void checkWithoutAuthority(
      Installation installation, ListedMembers members, Optional<Backup> backup)
      throws IOException {
    if (keys.isPresent() || backup.filter(one -> !identities(one.rows()).isEmpty()).isPresent()) {
      throw new IllegalArgumentException(
          "the backup lacks the cluster's authority; add --keys with a file of \"heddlectl backup --with-keys\"");
    }
    if (members.all().size() > 1 || address.isPresent()) {
      throw new IllegalArgumentException(
          "this member was set up by hand; first reduce "
              + ClusterFolder.MEMBERS
              + " to its own name and address");
    }
    if (backup.isEmpty()
        && members.all().isEmpty()
        && installation.storeMember().orElse("heddle").equals("heddle")) {
      throw new IllegalArgumentException(
          "this machine is no member of a cluster; name a backup with --from");
    }
  }

  /** Returns the rows of a backup, unless they would replace newer ones. */
  private Snapshot newer(Snapshot backup, Installation installation, PrintWriter out)
      throws IOException {
    if (discard) {
      return backup;
    }
    if (Configuration.size(backup) == 0) {
      throw new IllegalArgumentException(
          "the backup has no networks, so hosts would lose their flows; name another one, or add --discard-data");
    }
    Snapshot present;
    try {
      present = new SavedStore(installation.store()).read();
    } catch (StoreReader.LostException e) {
      out.println("The backup is needed: " + e.getMessage() + ".");
      new SavedStore(installation.store())
          .readable()
          .filter(rows -> rows.revision() > backup.revision())
          .ifPresent(
              rows ->
                  out.println(
                      "Its readable part is newer, with revision "
                          + rows.revision()
                          + ". To use that instead, name the former data with --from and --discard-data."));
      return backup;
    }
    if (present.revision() > backup.revision() && Configuration.size(present) > 0) {
      throw new IllegalArgumentException(
          "the store has revision %d, and the backup only %d; leave out --from, or add --discard-data"
              .formatted(present.revision(), backup.revision()));
    }
    return backup;
  }

  /**
   * Empty if only the folder "cluster" has survived. The package starts an empty store by itself.
   */
  private Optional<Snapshot> own(Installation installation, PrintWriter out) throws IOException {
    boolean created = installation.folder().exists();
    var store = new SavedStore(installation.store());
    if (created && !Files.exists(store.folder())) {
      var former = installation.formerStores();
      if (!former.isEmpty() && !installation.folder().isRecovering()) {
        throw new IllegalArgumentException(
            "the store was put aside; name one of " + former + " or a backup with --from");
      }
      return Optional.empty();
    }
    if (store.hasDiverged()) {
      throw new IllegalArgumentException(
          "this store has diverged from its cluster; recover on another member, or name a backup or "
              + store.folder()
              + " with --from");
    }
    try {
      return Optional.of(store.read(salvage, out))
          .filter(
              rows ->
                  !created
                      || Configuration.size(rows) > 0
                      || (!identities(rows).isEmpty() && !installation.folder().isRecovering()));
    } catch (StoreReader.LostException e) {
      throw new IOException(
          e.getMessage() + "; recover on another member, or name a backup with --from", e);
    }
  }

  /** Completes the folder, and gives the rows the newest identities that are known. */
  private void seedMember(
      Snapshot rows,
      Installation installation,
      Optional<Backup> authority,
      ListedMembers members,
      String endpoint,
      PrintWriter out)
      throws IOException, GeneralSecurityException {
    var folder = installation.folder();
    var known = new RecoveredIdentities(rows);
    authority.ifPresent(saved -> unclear(known.consider(saved.rows()), "the keys' backup", out));
    if (folder.exists()) {
      unclear(known.consider(folder), folder.path().toString(), out);
      folder.keepSettings();
    } else {
      var saved = authority.orElseThrow();
      folder.copyAuthority(saved.keys().get("ca.pem"), saved.keys().get("ca-key.pem"));
    }
    // The others stay listed until the new store exists, so that a failure leaves a member that can
    // rejoin them.
    var listed = new TreeMap<>(members.all());
    listed.put(members.self(), endpoint);
    folder.configure(members.self(), listed, Instant.now());
    installation.seedStore(known.rowsFor(folder), out);
    folder.replaceMembers(new TreeMap<>(Map.of(members.self(), endpoint)));
    folder.endRecovery();
  }

  private static void unclear(List<String> names, String source, PrintWriter out) {
    for (var name : names) {
      out.println(
          "The rows and " + source + " disagree about " + name + "; invite or revoke it again.");
    }
  }

  private static List<Identity> identities(Snapshot rows) {
    return rows.values(Identity.class).toList();
  }
}
