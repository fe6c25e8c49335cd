package io.heddle.northbound.ovsdb;

import static io.heddle.model.Eventually.becomes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Eventually;
import io.heddle.model.Needs;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.northbound.raft.PatientSettings;
import io.heddle.northbound.raft.RaftStore;
import io.heddle.tls.Pki;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsFiles;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.Origin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** ovn-nbctl over TLS. */
class OvsdbTlsTest {

  @TempDir Path folder;
  private Path file;
  private AccessControl access;
  private RaftStore store;
  private Pki pki;
  private OvsdbServer server;

  OvsdbTlsTest() {
    Needs.program("openssl");
  }

  @BeforeEach
  void serve() throws Exception {
    pki = new Pki(folder, "ca").issue("heddle").issue("operator").issue("reader").issue("hv1");
    file = folder.resolve("access");
    Files.writeString(file, "write certificate operator\nread certificate reader\n");
    access = AccessControl.of(file);
    access.watch(Duration.ofMillis(20), complaint -> {});
    store = RaftStore.open(PatientSettings.alone(folder.resolve("data")));
    var settings = new OvsdbServerSettings("127.0.0.1", 0).withProbe(86_400);
    var tls = Optional.of(new Tls(pki.files("heddle")));
    server = OvsdbServer.of(store, store.membership(), settings.withTls(tls).withAccess(access));
  }

  @AfterEach
  void close() {
    server.close();
    store.close();
    access.close();
  }

  private JsonClient peer(String name) throws Exception {
    try (var tls = new Tls(pki.files(name))) {
      var socket =
          tls.context().getSocketFactory().createSocket("127.0.0.1", server.address().getPort());
      return new JsonClient(socket);
    }
  }

  private static final String INSERT =
      "[\"OVN_Northbound\",{\"op\":\"select\",\"table\":\"Logical_Switch\",\"where\":[]},"
          + "{\"op\":\"insert\",\"table\":\"Logical_Switch\",\"row\":{\"name\":\"red\"}},"
          + "{\"op\":\"comment\",\"comment\":\"x\"}]";

  private static final String MONITOR =
      "[\"OVN_Northbound\",null,{\"Logical_Switch\":{\"columns\":[\"name\"]}}]";

  /** Has the TLS code of ovn-nbctl, but no limit of one second. TlsIT runs ovn-nbctl itself. */
  private void insert(Pki by, String name, String protocol) {
    Pki.run(
        List.of(
            "ovsdb-client",
            "--timeout=" + Eventually.PATIENCE.toSeconds(),
            "--private-key=" + by.key(name),
            "--certificate=" + by.certificate(name),
            "--ca-cert=" + pki.authority(),
            "transact",
            protocol + ":127.0.0.1:" + server.address().getPort(),
            INSERT));
  }

  private int switches() {
    return store.snapshot().rows(LogicalSwitch.class).size();
  }

  @Test
  void ovsdbClientConnectsWithTls() {
    insert(pki, "operator", "ssl");
    assertEquals(1, switches());
  }

  @Test
  void theWarmUpRunsAHandshakeAndToleratesASeparateAuthorityOfClients() throws Exception {
    assertTrue(TlsWarmUp.inMemory(new Tls(pki.files("heddle"))));
    var clients = new Pki(folder, "clients").authority();
    assertFalse(
        TlsWarmUp.inMemory(
            new Tls(TlsFiles.of(pki.certificate("heddle"), pki.key("heddle"), clients))));
  }

  @Test
  void theWarmUpGetsAnAnswerFromAListenerAndLeavesNoConnection() throws Exception {
    var stranger = new Pki(folder, "other").issue("fake");
    assertTrue(TlsWarmUp.overSocket(new Tls(stranger.files("fake")), server.address()));
    becomes(0, server::connections);
  }

  @Test
  void unknownClientsAreRefused() {
    insert(pki, "operator", "ssl");
    var other = new Pki(folder, "other").issue("fake");
    assertThrows(IllegalStateException.class, () -> insert(other, "fake", "ssl"));
    assertThrows(IllegalStateException.class, () -> insert(pki, "operator", "tcp"));
    assertEquals(1, switches());
    becomes(0, server::connections);
  }

  /** The errors are those of ovsdb-server for a Connection row with read_only set. */
  @Test
  void readersCannotWrite() throws Exception {
    try (var reader = peer("reader")) {
      assertEquals(
          "[{\"rows\":[]},{\"error\":\"not allowed\",\"details\":\"insert operation not allowed when"
              + " database server is in read only mode\"},null]",
          reader.result("transact", INSERT).toString());
      assertEquals(
          "\"lock and unlock methods not allowed, DB server is read only.\"",
          reader.ask("steal", "[\"lock\"]").get("error").toString());
      assertEquals("{}", reader.result("monitor", MONITOR).toString());
      assertEquals(0, switches());
      try (var writer = peer("operator")) {
        assertEquals(3, writer.result("transact", INSERT).getAsJsonArray().size());
      }
      assertEquals("update", reader.read().get("method").getAsString());
    }
    var record = store.audit().newestFirst(0, Long.MAX_VALUE).findFirst().orElseThrow();
    var origin = record.getOrigin();
    assertEquals("operator", origin.getWho());
    assertEquals(Origin.Proof.CERTIFICATE, origin.getProof());
    assertEquals("ovsdb", origin.getDoor());
    assertEquals(store.membership().view().self(), origin.getMember());
    assertTrue(origin.getAddress().startsWith("127.0.0.1:"), origin.getAddress());
    assertTrue(Math.abs(origin.getTime().getSeconds() - Instant.now().getEpochSecond()) < 60);
    assertEquals("LogicalSwitch", record.getChanges(0).getKind());
  }

  @Test
  void hostsGetOnlyTheReasonOfTheRefusal() throws Exception {
    try (var host = peer("hv1")) {
      for (var method : List.of("list_dbs", "get_schema", "transact", "monitor", "lock")) {
        var error = host.ask(method, INSERT).getAsJsonObject("error");
        assertEquals("permission error", error.get("error").getAsString());
        assertEquals(
            method + " needs the role read, but certificate \"hv1\" has no role",
            error.get("details").getAsString());
      }
      assertEquals("[]", host.result("echo", "[]").toString());
    }
    assertEquals(0, switches());
  }

  @Test
  void clientThatLosesItsRoleIsDisconnected() throws Exception {
    try (var reader = peer("reader");
        var writer = peer("operator")) {
      assertEquals("{}", reader.result("monitor", MONITOR).toString());
      // Replaces the file atomically: a partly written one could be read, and would grant nothing.
      var next = Files.writeString(folder.resolve("next"), "write certificate operator\n");
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      becomes(false, () -> mayRead(reader));
      var refused = reader.ask("list_dbs", "[]");

      assertEquals("permission error", refused.getAsJsonObject("error").get("error").getAsString());
      assertEquals(3, writer.result("transact", INSERT).getAsJsonArray().size());
      assertTrue(reader.isClosed());
    }
  }

  @Test
  void anIdleClientLosesItsLockWithItsRole() throws Exception {
    try (var old = peer("operator");
        var successor = peer("hv1")) {
      assertEquals("{\"locked\":true}", old.result("lock", "[\"leader\"]").toString());
      var next =
          Files.writeString(
              folder.resolve("next"), "read certificate operator\nwrite certificate hv1\n");
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
      becomes(true, () -> mayRead(successor));
      if (!successor
          .result("lock", "[\"leader\"]")
          .getAsJsonObject()
          .get("locked")
          .getAsBoolean()) {
        assertEquals("locked", successor.read().get("method").getAsString());
      }
      assertTrue(old.isClosed());
    }
  }

  private static boolean mayRead(JsonClient client) {
    try {
      var error = client.ask("list_dbs", "[]").get("error");
      return error == null || error.isJsonNull();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
