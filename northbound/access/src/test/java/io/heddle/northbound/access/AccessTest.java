package io.heddle.northbound.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.store.AuditQuery;
import io.heddle.northbound.unix.Account;
import io.heddle.northbound.unix.LocalClient;
import io.heddle.tls.TlsPeer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The role that each set of credentials gets. */
class AccessTest {
  private static final String HERE = "127.0.0.1";
  private static final String THERE = "192.0.2.7";

  @TempDir Path folder;

  private AccessControl access(String... lines) throws Exception {
    return AccessControl.of(Files.writeString(folder.resolve("access"), String.join("\n", lines)));
  }

  private static Optional<Role> role(AccessControl access, Credentials shown) {
    return new Endpoint("grpc", "m1", access)
        .client(shown)
        .identity()
        .flatMap(ClientIdentity::role);
  }

  private static Credentials plain(String from) {
    return shown(null, null, from);
  }

  private static Credentials certificate(String... names) {
    return shown(new TlsPeer(List.of(names)), null, THERE);
  }

  private static Credentials shown(TlsPeer peer, String token, String from) {
    var address = new InetSocketAddress(from, 4711);
    return new Credentials(
        Optional.ofNullable(peer),
        Optional.ofNullable(token),
        Optional.of(from.equals(THERE) ? address : new LocalClient(address, 0, false)));
  }

  private static Credentials user(int uid, boolean own) {
    var client =
        new LocalClient(new InetSocketAddress(InetAddress.ofLiteral(HERE), 4711), uid, own);
    return new Credentials(Optional.empty(), Optional.empty(), Optional.of(client));
  }

  @Test
  void aLocalClientHasTheRoleOfItsUser() throws Exception {
    var nobody = user(65534, false);
    var defaults = AccessControl.withoutFile();
    assertEquals(Optional.empty(), role(defaults, nobody));
    assertEquals(Optional.of(Role.ADMIN), role(defaults, user(65534, true)));
    assertEquals(Optional.empty(), role(access("admin loopback"), nobody));
    assertEquals(Optional.empty(), role(access("admin certificate nobody"), nobody));
    var named = access("write user nobody", "read user 65534", "agent user 4000000000");
    assertEquals(Optional.of(Role.WRITE), role(named, nobody));
    assertEquals(Optional.of(Role.AGENT), role(named, user((int) 4_000_000_000L, false)));
    assertEquals(Optional.of(Role.ADMIN), role(named, plain(HERE)));
    assertEquals(
        Optional.of(Role.WRITE), role(access("read loopback", "write group root"), plain(HERE)));
    var unknown =
        new Credentials(
            Optional.empty(),
            Optional.empty(),
            Optional.of(new InetSocketAddress(InetAddress.ofLiteral(HERE), 4711)));
    assertEquals(Optional.empty(), role(defaults, unknown));
  }

  @Test
  void theGroupHeddleHasTheRoleOfLoopback() {
    var alice = new Account(1000, "alice", Set.of("users", "heddle"));
    assertEquals(List.of(Role.ADMIN), LocalGrants.DEFAULT.roles(alice, false).toList());
    var bob = new Account(1001, "heddle", Set.of("users"));
    assertEquals(List.of(), LocalGrants.DEFAULT.roles(bob, false).toList());
  }

  @Test
  void aRefusalNamesTheUserAndTheRemedy() throws Exception {
    var client = new Endpoint("grpc", "m1", AccessControl.withoutFile()).client(user(65534, false));
    var start = "Commit needs the role write, but the user \"nobody\" has no role; ";
    assertEquals(
        start + "use sudo, or add the user to the group heddle: usermod -aG heddle nobody",
        client.refuse("Commit", Role.WRITE));
    assertTrue(client.mayReadMetrics());
    client = new Endpoint("grpc", "m1", access("")).client(user(65534, false));
    assertEquals(
        start + "it needs the line \"write user nobody\" in " + folder.resolve("access"),
        client.refuse("Commit", Role.WRITE));
    assertFalse(client.mayReadMetrics());
    assertEquals("user nobody", AuditQuery.who(client.origin()));
  }

  @Test
  void withoutAFileOnlyLocalClientsHaveARole() {
    var access = AccessControl.withoutFile();
    assertEquals(Optional.of(Role.ADMIN), role(access, plain(HERE)));
    assertEquals(Optional.of(Role.ADMIN), role(access, plain("::1")));
    assertEquals(Optional.empty(), role(access, plain(THERE)));
    assertEquals(Optional.empty(), role(access, certificate("operator")));
    assertEquals(
        Optional.empty(), role(access, shown(new TlsPeer(List.of("operator")), null, HERE)));
  }

  @Test
  void withAFileOnlyItsLinesApply() throws Exception {
    var access =
        access(
            "# people",
            "admin certificate Ops Team",
            "",
            "write   certificate neutron",
            "read certificate grafana",
            "read loopback");
    assertEquals(Optional.of(Role.READ), role(access, plain(HERE)));
    assertEquals(Optional.empty(), role(access, plain(THERE)));
    assertEquals(Optional.of(Role.ADMIN), role(access, certificate("Ops Team")));
    assertEquals(Optional.of(Role.WRITE), role(access, certificate("grafana", "neutron", "x")));
    assertEquals(Optional.empty(), role(access, certificate("hv1", "hv1.example")));
    assertEquals(Optional.empty(), role(access, certificate()));
    assertEquals(Optional.empty(), role(access(""), plain(HERE)));
    assertEquals(Optional.of(Role.WRITE), role(access("write anybody"), plain(THERE)));
    var both = access("write anybody", "read loopback");
    assertEquals(Optional.of(Role.WRITE), role(both, plain(HERE)));
    assertEquals(Optional.empty(), role(both, certificate("hv1")));
  }

  @Test
  void theFileAsPeopleSaveIt() throws Exception {
    var text =
        """
        write certificate Büro # their server
        \tread\tcertificate\thost #2
        admin certificate "a # b" # quoted
        read loopback # "all"
        #end"""
            .replace("\n", "\r\n");
    for (var encoding : List.of("UTF-8", "UTF-16", "x-UTF-16LE-BOM")) {
      var file = Files.write(folder.resolve("access"), text.getBytes(Charset.forName(encoding)));
      var access = AccessControl.of(file);
      assertEquals(Optional.of(Role.WRITE), role(access, certificate("Büro")), encoding);
      assertEquals(Optional.of(Role.READ), role(access, certificate("host #2")), encoding);
      assertEquals(Optional.of(Role.ADMIN), role(access, certificate("a # b")), encoding);
      assertEquals(Optional.of(Role.READ), role(access, plain(HERE)), encoding);
    }
    var file = Files.write(folder.resolve("access"), text.getBytes(StandardCharsets.ISO_8859_1));
    var message = assertThrows(AccessException.class, () -> AccessControl.of(file)).getMessage();
    assertTrue(
        message.startsWith("access.file (" + file + ") cannot be read: line 1 is not in UTF-8"),
        message);
  }

  @Test
  void tokenMustMatchAndArriveEncryptedOrLocally() throws Exception {
    var token = BearerToken.generate("ci");
    var access = access(token.line(Role.WRITE));
    assertFalse(Files.readString(folder.resolve("access")).contains(token.text()));
    assertFalse(token.toString().contains(token.text()), "it would end in logs");
    var host = new TlsPeer(List.of("hv1"));
    assertEquals(Optional.of(Role.WRITE), role(access, shown(null, token.text(), HERE)));
    assertEquals(Optional.of(Role.WRITE), role(access, shown(host, token.text(), THERE)));
    assertEquals(Optional.empty(), role(access, shown(null, token.text(), THERE)));
    var other = BearerToken.generate("ci").text();
    var secret = token.text().substring(3);
    for (var wrong : List.of(other, "", "ci", "ci.", secret, "cd." + secret, token.text() + "A")) {
      assertEquals(Optional.empty(), role(access, shown(null, wrong, HERE)), wrong);
    }
    // A caller with an invalid token does not fall back to the role it would have without one.
    var open = access("admin anybody", "admin certificate hv1", token.line(Role.READ));
    assertEquals(Optional.empty(), role(open, shown(host, other, HERE)));
    assertEquals(Optional.of(Role.READ), role(open, shown(host, token.text(), HERE)));
    assertThrows(IllegalArgumentException.class, () -> BearerToken.generate("a b"));
  }

  @Test
  void textOfClientsIsShortenedToOneLine() {
    var client =
        new Endpoint("ovsdb", "m1", AccessControl.withoutFile()).client(certificate("a\nb"));
    assertEquals(
        "x".repeat(Endpoint.NAME_LENGTH - 1)
            + "? needs the role read, but certificate \"a?b\" has no role",
        client.refuse("x".repeat(Endpoint.NAME_LENGTH - 1) + "\nyz", Role.READ));
    assertEquals("a?b", client.origin().getWho());
  }

  @Test
  void invalidLinesAreReported() throws Exception {
    var line = BearerToken.generate("ci").line(Role.READ);
    assertRefused("line 2: a line begins with read, agent, write or admin", "# x", "root loopback");
    assertRefused("line 1: a line begins with", "admin");
    assertRefused("line 1: expected certificate, token", "admin person joe");
    assertRefused("line 1: the name of the group is missing", "admin group");
    assertRefused("line 1: the name of the certificate is missing", "admin certificate");
    assertRefused("line 1: copy the line of a token from heddle:token", "read token ci secret");
    assertRefused("line 1: copy the line", line.replace("ci", "c.i"));
    assertRefused("line 1: copy the line", line + "0");
    assertRefused("line 2: token ci has a role already", line, line);
    assertRefused("line 2: certificate a has a role", "read certificate a", "admin certificate a");
    assertRefused("line 1: unexpected text at the end of the line: x", "admin loopback x");
    var none =
        assertThrows(AccessException.class, () -> AccessControl.of(folder.resolve("none")))
            .getMessage();
    assertTrue(none.startsWith("access.file (") && none.contains("there is no such file"), none);
  }

  private void assertRefused(String why, String... lines) {
    var said = assertThrows(AccessException.class, () -> access(lines)).getMessage();
    assertTrue(said.startsWith("access.file (") && said.contains("), " + why), said);
  }

  @Test
  void changedFileAppliesToConnectedClients() throws Exception {
    var complaints = new LinkedBlockingQueue<Optional<String>>();
    try (var access = access("admin certificate operator")) {
      var client = new Endpoint("grpc", "m1", access).client(certificate("operator"));
      assertTrue(client.hasRole(Role.ADMIN));
      access.watch(Duration.ofMillis(5), complaints::add);
      replace("nonsense");
      var complaint = complaints.poll(120, TimeUnit.SECONDS).orElseThrow();
      assertTrue(complaint.contains("line 1") && complaint.contains("stay in use"), complaint);
      assertTrue(client.hasRole(Role.ADMIN));
      replace("write certificate operator");
      assertEquals(Optional.empty(), complaints.poll(120, TimeUnit.SECONDS));
      assertFalse(client.hasRole(Role.ADMIN));
      assertTrue(client.hasRole(Role.WRITE));
      assertEquals(
          "Backup needs the role admin, but certificate \"operator\" has the role write",
          client.refuse("Backup", Role.ADMIN));
    }
  }

  /**
   * Replaces the file atomically: a file that is overwritten in place is empty for a moment, and
   * could be read then.
   */
  private void replace(String text) throws IOException {
    var beside = Files.writeString(folder.resolve("beside"), text);
    Files.move(beside, folder.resolve("access"), StandardCopyOption.ATOMIC_MOVE);
  }
}
