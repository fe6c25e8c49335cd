package io.heddle.northbound.client.enrolment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Eventually;
import io.heddle.model.Thorough;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.northbound.authority.ClusterFolder;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.northbound.raft.settings.StoreSettings;
import io.heddle.northbound.recovery.StoreSeed;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.ClusterVersion;
import io.heddle.v1.Identity;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Operation;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The commands {@code heddle backup}, {@code recover} and {@code resync} with real stores. */
class RecoveryTest {
  @TempDir Path top;

  @BeforeEach
  void createMember() throws Exception {
    heddle(0, "old", "create 127.0.0.81:" + freePort(), "first member");
    commit(
        "old",
        Edit.put(
            FormatVersion.ROW,
            ClusterVersion.newBuilder().setVersion(FormatVersion.VERSION).setLenient(true).build()),
        network("web"),
        identity("m1", "member", "first"),
        identity("m2", "member", "second"),
        identity("hv1", "host", "third"));
    heddle(0, "old", "backup @keys --with-keys --unencrypted", "has revision 3");
  }

  @Test
  void theCaIsNotWrittenInClearTextByMistake() throws Exception {
    heddle(1, "old", "backup @plain --with-keys", "add --passphrase-file FILE, or --unencrypted");
    assertFalse(Files.exists(top.resolve("plain")));
  }

  @Test
  void theSetUpCanBeRepeatedForTheSameMember() throws Exception {
    var create = "create " + folder("old").members().get("m1");
    heddle(1, "old", create, "--may-exist");
    heddle(0, "old", create + " --discard-data --may-exist", "is a member already");
    heddle(1, "old", create + " --name m2 --may-exist", "another member: m1");
    heddle(1, "old", "create 127.0.0.82 --may-exist", "another member: m1");
    var join = "join --may-exist m1/" + "0".repeat(32) + "/";
    heddle(0, "old", join + folder("old").fingerprint() + "@127.0.0.81:1", "is a member already");
    heddle(1, "old", join + "0".repeat(64) + "@127.0.0.81:1", "another cluster");
    assertEquals(List.of("web"), networks(commit("old")));
  }

  @Test
  void aMemberKeepsItsRowsAlsoIfTheCommandIsRepeated() throws Exception {
    heddle(0, "old", "recover", "rows of revision 3");
    heddle(0, "old", "recover", "only member");
    var rows = commit("old");
    assertEquals(List.of("web"), networks(rows));
    assertTrue(
        rows.rows(ClusterVersion.class)
            .values()
            .iterator()
            .next()
            .as(ClusterVersion.class)
            .getLenient());
    assertEquals("third", known(rows, "hv1").getKey());
    assertTrue(known(rows, "m2").getRevoked());
    assertFalse(known(rows, "m1").getRevoked());
    assertTrue(rows.history.completeAfter() > 2, "earlier backups are outside the history");
    assertEquals(0, rows.history.newestFirst().count(), "no rollback can undo the recovery");
    assertEquals(rows.revision(), commit("old").revision(), "the next start commits nothing");
  }

  @Test
  @Thorough
  void oneEncryptedFileSetsUpANewMachine() throws Exception {
    Files.writeString(top.resolve("right"), "correct horse\n");
    Files.writeString(top.resolve("wrong"), "battery staple\n");
    heddle(0, "old", "backup @all --with-keys --passphrase-file @right", "Wrote");
    assertEquals(
        "rw-------",
        PosixFilePermissions.toString(Files.getPosixFilePermissions(top.resolve("all"))));
    assertFalse(
        Files.readString(top.resolve("all"), StandardCharsets.ISO_8859_1).contains("ca-key.pem"));
    heddle(1, "new", "recover --from @all", "needs --passphrase-file");
    heddle(1, "new", "recover --from @all --passphrase-file @wrong", "passphrase is wrong");
    heddle(1, "new", "recover --from @keys --passphrase-file @right", "is not encrypted");
    heddle(1, "new", "recover --from @all --keys @keys --passphrase-file @right", "not encrypted");
    heddle(0, "third", "recover --from @keys --keys @all --passphrase-file @right", "only member");
    heddle(
        0,
        "new",
        "recover --from @all --passphrase-file @right --address 127.0.0.82",
        "only member");
    assertEquals(
        folder("old").backUp().get("ca-key.pem"), folder("new").backUp().get("ca-key.pem"));
    assertEquals("127.0.0.82", folder("new").address());
    var rows = commit("new");
    assertEquals(List.of("web"), networks(rows));
    assertEquals(List.of("first"), known(rows, "m1").getFormerKeysList());
  }

  @Test
  void newerRowsTakeTheKeysOfAnOlderBackup() throws Exception {
    commit("old", network("db"));
    heddle(0, "old", "backup @rows", "Wrote");
    heddle(1, "new", "recover --from @rows", "lacks the cluster's authority");
    heddle(0, "new", "recover --from @rows --keys @keys", "only member");
    assertEquals(List.of("db", "web"), networks(commit("new")));
    heddle(0, "third", "recover --from @old/store --keys @keys", "rows of revision 4");
  }

  @ParameterizedTest
  @CsvSource({"2, third", "4,  ''", ", ''"})
  void theNewerIdentitiesOfBackupAndFolderCount(String noted, String key) throws Exception {
    if (noted != null) {
      Files.writeString(top.resolve("old/cluster/identities-revision"), noted);
    }
    try (var out = Files.newOutputStream(top.resolve("old/cluster/identities"))) {
      Identity.newBuilder()
          .setName("hv1")
          .setType("host")
          .setRevoked(true)
          .build()
          .writeDelimitedTo(out);
    }
    heddle(0, "old", "recover --from @keys", "only member");
    assertEquals(key, known(commit("old"), "hv1").getKey());
  }

  @Test
  void noRecoveryRepeatsARevisionOrAUuid() throws Exception {
    var uuids = new HashSet<UUID>();
    long highest = 0;
    for (int round = 0; round < 3; round++) {
      long first = commit("old").revision();
      assertTrue(first > highest, first + " follows " + highest);
      for (int i = 0; i < 5; i++) {
        var rows = commit("old", network("lost" + i));
        var kind = Schema.rows().kind(LogicalSwitch.class);
        assertTrue(uuids.addAll(rows.named(kind, "lost" + i)));
        highest = rows.revision();
      }
      heddle(0, "old", "recover --from @keys --discard-data", "rows of revision 3");
    }
    Files.move(top.resolve("old/store"), top.resolve("gone"));
    for (var former : Installation.existing(top.resolve("old")).formerStores()) {
      Files.move(former, top.resolve(former.getFileName()));
    }
    Files.createFile(top.resolve("old/cluster/identities"));
    heddle(0, "old", "recover", "had no rows");
    assertTrue(commit("old").revision() > highest, "also without any rows");
  }

  /** The first recovery took too old a backup, and its store has the higher revisions. */
  @Test
  void aRevocationOutlastsARecoveryFromAnOlderBackup() throws Exception {
    var revoked = Identity.newBuilder().setName("hv1").setType("host").setRevoked(true);
    commit("old", Edit.put(uuid("hv1"), revoked.build()));
    heddle(0, "old", "backup @newer", "Wrote");
    heddle(0, "old", "recover --from @keys --discard-data", "only member");
    commit("old");
    heddle(0, "old", "backup @recovered --with-keys --unencrypted", "Wrote");
    heddle(0, "new", "recover --from @newer --keys @recovered", "disagree about hv1");
    assertTrue(known(commit("new"), "hv1").getRevoked());
    heddle(0, "old", "backup @rows", "Wrote");
    heddle(0, "third", "recover --from @rows --keys @keys", "only member");
    assertEquals("third", known(commit("third"), "hv1").getKey());
  }

  @Test
  void aCrashBetweenTheRenamesLosesNothing() throws Exception {
    heddle(0, "old", "recover", "only member");
    Files.move(top.resolve("old/store"), top.resolve("old/store.new"));
    heddle(0, "old", "recover", "only member");
    assertEquals(List.of("web"), networks(commit("old")));
  }

  @Test
  void doubtfulRowsMustBeNamed() throws Exception {
    commit("empty");
    heddle(1, "old", "recover --from @empty/store", "has no networks");
    Files.writeString(top.resolve("old/store/raft/diverged"), "its history differs");
    heddle(0, "old", "backup @rows", "has diverged");
    heddle(1, "old", "recover", "has diverged");
    Files.delete(top.resolve("old/store/lock"));
    Files.move(top.resolve("old/store"), top.resolve("old/store.old-1"));
    heddle(1, "old", "recover", "store.old-1");
    heddle(0, "old", "recover --from @old/store.old-1", "rows of revision 3");
  }

  @Test
  void aDamagedStoreIsSalvagedOnlyOnRequest() throws Exception {
    commit("old", network("db"));
    var log = top.resolve("old/store/raft/heddle-1.log");
    var bytes = Files.readAllBytes(log);
    bytes[new String(bytes, 0, 1 << 16, StandardCharsets.ISO_8859_1).indexOf("web")] = 'X';
    Files.write(log, bytes);
    heddle(1, "old", "backup @rows", "--salvage takes revision 4");
    heddle(1, "old", "recover", "--salvage takes revision 4");
    heddle(0, "old", "backup @rows --salvage", "Commits after revision 4 may be missing");
    heddle(0, "new", "recover --from @old/store --keys @keys --discard-data", "is damaged");
    heddle(0, "old", "recover --salvage", "rows of revision 4");
    assertEquals(List.of("db", "web"), networks(commit("old")));
  }

  @Test
  void mistakesChangeNothing() throws Exception {
    commit("old", network("db"));
    Files.write(top.resolve("cut"), Arrays.copyOf(Files.readAllBytes(top.resolve("keys")), 900));
    heddle(1, "old", "recover --from @cut", "cannot be read");
    heddle(1, "old", "recover --from @keys", "the store has revision 4, and the backup only 3");
    heddle(1, "old", "resync", "no other member");
    heddle(1, "new", "recover", "no member of a cluster");
    heddle(1, "new", "backup @none", "there is no store");
    try (var other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      var members = folder("old").members();
      members.put("m2", "127.0.0.1:" + other.getLocalPort());
      folder("old").replaceMembers(members);
      heddle(1, "old", "recover", "still runs on m2");
      heddle(1, "old", "resync", "no majority");
    }
    var obstacle = Files.createFile(top.resolve("old/store.new"));
    heddle(1, "old", "recover", "store.new");
    assertEquals(Set.of("m1", "m2"), folder("old").members().keySet());
    Files.delete(obstacle);
    assertEquals(List.of("db", "web"), networks(commit("old")));
    heddle(0, "old", "recover --from @keys --discard-data", "store.old-");
    assertEquals(List.of("web"), networks(commit("old")));
  }

  /** A leading "@" stands for the test's folder. */
  private void heddle(int status, String machine, String line, String expected) throws IOException {
    if (folder(machine).exists()) {
      folder(machine).noteApiPort(freePort());
    }
    var text = new StringWriter();
    var out = new PrintWriter(text, true);
    var words =
        Stream.of(line.split(" ", -1))
            .map(word -> word.startsWith("@") ? top + "/" + word.substring(1) : word);
    assertEquals(
        status,
        MemberSetup.run(top.resolve(machine), out, out, words.toArray(String[]::new)),
        text::toString);
    assertTrue(text.toString().contains(expected), text::toString);
  }

  /** Starts the store, and commits the first operation before the others. */
  private Snapshot commit(String machine, Operation... operations) throws IOException {
    var seed = new StoreSeed(top.resolve(machine).resolve("store"));
    try (var store =
        RaftStore.open(
            StoreSettings.alone(seed.folder())
                .withCommitTimeout(Eventually.PATIENCE)
                .withOpenTimeout(Eventually.PATIENCE)
                .withMember("m1"))) {
      if (seed.exists()) {
        seed.commitTo(store, Scheduler.system());
      }
      for (var some : List.of(Stream.of(operations).limit(1), Stream.of(operations).skip(1))) {
        assertInstanceOf(
            Outcome.Committed.class, store.commit(Edit.observation(some.toList())).join());
      }
      return store.snapshot();
    }
  }

  private ClusterFolder folder(String machine) {
    return ClusterFolder.in(top.resolve(machine));
  }

  private static int freePort() throws IOException {
    try (var socket = new ServerSocket(0)) {
      return socket.getLocalPort();
    }
  }

  private static Operation network(String name) {
    return Edit.put(LogicalSwitch.newBuilder().setName(name).build());
  }

  private static List<String> networks(Snapshot rows) {
    return rows.rows(LogicalSwitch.class).values().stream().map(Row::name).sorted().toList();
  }

  private static Operation identity(String name, String type, String key) {
    return Edit.put(
        uuid(name), Identity.newBuilder().setName(name).setType(type).setKey(key).build());
  }

  private static Identity known(Snapshot rows, String name) {
    return rows.get(Identity.class, uuid(name)).orElseThrow();
  }

  private static UUID uuid(String name) {
    return UUID.nameUUIDFromBytes(("Identity " + name).getBytes(StandardCharsets.UTF_8));
  }
}
