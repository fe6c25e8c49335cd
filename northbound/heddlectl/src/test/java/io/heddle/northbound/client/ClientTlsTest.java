package io.heddle.northbound.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Needs;
import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.access.BearerToken;
import io.heddle.northbound.access.Role;
import io.heddle.northbound.client.text.ErrorMessages;
import io.heddle.northbound.grpc.TestServer;
import io.heddle.tls.Pki;
import io.heddle.tls.Tls;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command line and a real server that use TLS, or fail to. */
class ClientTlsTest {
  @TempDir Path folder;
  private Pki pki;
  private Tls tls;
  private TestServer served;
  private final BearerToken token = BearerToken.generate("ci");
  private int exitCode;

  ClientTlsTest() {
    Needs.program("openssl");
  }

  @BeforeEach
  void serve() throws Exception {
    pki = new Pki(folder, "ca").issue("heddle").issue("operator").issue("hv1");
    tls = new Tls(pki.files("heddle"));
    var access = folder.resolve("access");
    served =
        new TestServer(
            Optional.of(tls),
            AccessControl.of(
                Files.writeString(
                    access, "admin certificate operator\n" + token.line(Role.WRITE))));
  }

  @AfterEach
  void close() {
    served.close();
    tls.close();
  }

  /** The output of {@code heddlectl status}. */
  private String ask(String... options) {
    return run("status", options);
  }

  private String run(String command, String... options) {
    var out = new StringWriter();
    var words = new ArrayList<>(List.of(command));
    words.addAll(List.of(options));
    if (words.stream().noneMatch(word -> word.startsWith("--server="))) {
      words.add("--server=127.0.0.1:" + served.server.port());
    }
    var writer = new PrintWriter(out);
    exitCode = Heddlectl.run(writer, writer, words.toArray(String[]::new));
    return out.toString();
  }

  private String askAs(Pki by, String name, String serverName) {
    return runAs(by, name, serverName, "status");
  }

  private String runAs(Pki by, String name, String serverName, String command, String... more) {
    var options =
        new ArrayList<>(
            List.of(
                "--ca",
                pki.authority().toString(),
                "--certificate",
                by.certificate(name).toString(),
                "--key",
                by.key(name).toString(),
                "--server-name",
                serverName));
    options.addAll(List.of(more));
    return run(command, options.toArray(String[]::new));
  }

  @Test
  void commitsWithATokenAreInTheAuditLog() throws Exception {
    var denied = askAs(pki, "hv1", "heddle");
    assertEquals(ErrorMessages.REFUSED, exitCode, denied);
    assertEquals(
        "heddlectl: GetStatus needs the role read, but certificate \"hv1\" has no role\n", denied);
    // PowerShell writes files in UTF-16.
    var shown =
        Files.writeString(folder.resolve("token"), token.text() + "\r\n", StandardCharsets.UTF_16)
            .toString();
    var rows = folder.resolve("rows.json");
    Files.writeString(rows, "[{\"kind\": \"LogicalSwitch\", \"name\": \"blue\"}]");
    var applied = runAs(pki, "hv1", "heddle", "apply", "--token-file", shown, rows.toString());
    assertEquals(0, exitCode, applied);
    var output = runAs(pki, "operator", "heddle", "audit", "--since", "1h", "--who", "ci");
    assertEquals(0, exitCode, output);
    var lines = output.lines().toList();
    assertEquals(2, lines.size(), output);
    assertTrue(lines.get(0).matches("REVISION  TIME +WHO +ENDPOINT +FROM .*"), output);
    assertTrue(lines.get(1).matches("2  .*Z  token ci  grpc +127.*LogicalSwitch \\+1"), output);
    assertEquals("", runAs(pki, "operator", "heddle", "audit", "--until", "1h"));
    var json = runAs(pki, "operator", "heddle", "audit", "--json");
    assertTrue(json.contains("\"who\":\"ci\""), json);
    var wrong = runAs(pki, "operator", "heddle", "audit", "--since", "yesterday");
    assertEquals(ErrorMessages.USAGE, exitCode, wrong);
    assertTrue(wrong.contains("--since: \"yesterday\" is neither a time such as"), wrong);
    var empty = Files.writeString(folder.resolve("empty"), "\n").toString();
    var none = runAs(pki, "operator", "heddle", "status", "--token-file", empty);
    assertEquals(ErrorMessages.USAGE, exitCode, none);
    assertTrue(none.contains("contains no token"), none);
  }

  @Test
  void clientAndServerAuthenticateEachOther() {
    var said = askAs(pki, "operator", "heddle");
    assertEquals(0, exitCode, said);
  }

  @Test
  void unknownClientsAreRefused() {
    var plain = ask();
    assertEquals(ErrorMessages.UNAVAILABLE, exitCode, plain);
    assertTrue(plain.contains("expects TLS"), plain);
    assertEquals(1, plain.lines().count(), plain);
    var other = new Pki(folder, "other").issue("fake");
    var fake = askAs(other, "fake", "heddle");
    assertEquals(ErrorMessages.UNAVAILABLE, exitCode, fake);
    var wrong = askAs(pki, "operator", "somebody");
    assertEquals(ErrorMessages.UNAVAILABLE, exitCode, wrong);
    assertTrue(wrong.contains("somebody"), wrong);
  }

  @Test
  void mismatchOfTlsAndPlainTcpIsReported() throws Exception {
    try (var open = new TestServer()) {
      var address = "127.0.0.1:" + open.server.port();
      var said = runAs(pki, "operator", "heddle", "status", "--server=" + address);
      assertEquals(ErrorMessages.UNAVAILABLE, exitCode, said);
      assertEquals(
          "heddlectl: "
              + address
              + " does not speak TLS; leave out --ca, --certificate and --key\n",
          said);
    }
  }

  @Test
  void missingFilesAreReported() {
    var few = ask("--ca", pki.authority().toString());
    assertEquals(ErrorMessages.USAGE, exitCode, few);
    assertTrue(few.contains("TLS also needs --certificate"), few);
    var none = folder.resolve("none");
    var missing =
        ask(
            "--ca",
            pki.authority().toString(),
            "--certificate",
            pki.certificate("operator").toString(),
            "--key",
            none.toString());
    assertEquals(ErrorMessages.USAGE, exitCode, missing);
    assertTrue(missing.contains("--key (" + none + "): there is no such file"), missing);
  }

  @Test
  void expiredCertificatesAreNamedAndRenewalRepairsThem() throws Exception {
    pki.redate("ca", 30).redate("operator", -1);
    var own = askAs(pki, "operator", "heddle");
    assertTrue(
        own.contains("--certificate (" + pki.certificate("operator") + ") expired at "), own);

    pki.redate("operator", 30).redate("heddle", -1);
    close();
    tls = Pki.runningForDays(pki.files("heddle"));
    served = new TestServer(Optional.of(tls), AccessControl.of(folder.resolve("access")));
    var other = askAs(pki, "operator", "heddle");
    assertTrue(other.contains("its certificate has expired"), other);

    Pki.reload(tls, () -> pki.redate("heddle", 30));
    var renewed = askAs(pki, "operator", "heddle");
    assertEquals(0, exitCode, renewed);

    pki.redate("ca", -1);
    var authority = askAs(pki, "operator", "heddle");
    assertTrue(
        authority.contains("--ca (" + pki.authority() + ") contains only expired"), authority);
  }

  @Test
  void newCertificatesApplyToNewConnections() throws Exception {
    var renewed = new CountDownLatch(1);
    tls.watch(Duration.ofMillis(10), description -> renewed.countDown(), complaint -> {});
    pki.issue("next", "heddle-2", 30);
    Pki.replace(pki.key("heddle"), pki.key("next"));
    Pki.replace(pki.certificate("heddle"), pki.certificate("next"));
    assertTrue(renewed.await(120, TimeUnit.SECONDS));
    var said = askAs(pki, "operator", "heddle-2");
    assertEquals(0, exitCode, said);
  }
}
