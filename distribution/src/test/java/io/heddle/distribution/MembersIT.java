package io.heddle.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.distribution.Instance.Ports;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsFiles;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three members with the sample settings, and with certificates from ovs-pki. */
class MembersIT {
  private static final List<String> MEMBERS = List.of("m1", "m2", "m3");

  /** All three start at once, and none is ready before there is a majority. */
  private static final Duration PATIENCE = Instance.PATIENCE.multipliedBy(2);

  @TempDir Path folder;

  private final Map<String, Integer> ports = new TreeMap<>();
  private final Map<String, Instance> running = new TreeMap<>();

  @AfterEach
  void stop() {
    running.values().forEach(Instance::close);
  }

  @Test
  void membersReplicateRowsAndALostMemberCanBeRemoved() throws Exception {
    certificates();
    start();
    var rows = folder.resolve("rows.json");
    Files.writeString(rows, "[{\"kind\": \"LogicalSwitch\", \"name\": \"web\"}]");
    done(running.get("m1").heddlectl("apply", rows.toString()));
    assertTrue(done(running.get("m2").heddlectl("get", "LogicalSwitch", "web")).contains("web"));

    assertEquals(-1, firstByte("hv1", 60_000), "a host is no member");
    assertThrows(SocketTimeoutException.class, () -> firstByte("m3", 500), "m3 is one");

    running.get("m3").kill();
    awaitLost("m3");
    var removed = done(running.get("m1").console("heddle:cluster-remove", "m3"));
    assertFalse(removed.contains("m3"), removed);
    var left = done(running.get("m2").console("heddle:cluster"));
    assertFalse(left.contains("m3"), left);

    running.get("m2").kill();
    awaitLost("m2");
    var own = done(running.get("m1").console("heddle:show"));
    assertTrue(own.contains("this member has no majority"), own);
    assertTrue(own.contains("SWITCH") || own.contains("There are no switches."), own);
    var backup = folder.resolve("backup").toString();
    var refused = running.get("m1").console("heddle:backup", backup);
    assertNotEquals(0, refused.status(), "others may have written more");
    assertTrue(refused.output().contains("--stale-ok"), refused.output());
    done(running.get("m1").console("heddle:backup", "--stale-ok", backup));
  }

  @Test
  void aMemberWithoutTlsNeedsAnExplicitSetting() throws Exception {
    var ports = Ports.free();
    var settings = new TreeMap<String, String>();
    try (var free = new ServerSocket(0)) {
      settings.put("HEDDLE_CLUSTER_MEMBERS", "m1=127.0.0.1:" + free.getLocalPort());
    }
    settings.put("HEDDLE_CLUSTER_MEMBER", "m1");
    try (var member = Instance.launch(folder.resolve("refused"), ports, "127.0.0.1", settings)) {
      assertNotEquals(0, member.awaitEnd(PATIENCE));
      assertTrue(member.output().contains("HEDDLE_CLUSTER_TLS=true"), member.output());
    }
    settings.put("HEDDLE_CLUSTER_INSECURE", "true");
    try (var member = Instance.launch(folder.resolve("m1"), ports, "127.0.0.1", settings)) {
      member.awaitLine("Heddle is ready", PATIENCE);
    }
  }

  /**
   * Members connect to each other, so they trust both authorities, as docs/security.md explains.
   */
  private void certificates() throws Exception {
    pki("init");
    for (var member : MEMBERS) {
      pki("req+sign", member, "controller");
    }
    pki("req+sign", "hv1", "switch");
    var both = new StringBuilder();
    for (var authority : List.of("controllerca", "switchca")) {
      both.append(Files.readString(folder.resolve("pki").resolve(authority).resolve("cacert.pem")));
    }
    Files.writeString(authorities(), both);
  }

  private void pki(String... words) throws Exception {
    var line = new ArrayList<>(List.of("ovs-pki", "--dir=" + folder.resolve("pki")));
    line.add("--log=" + folder.resolve("pki.log"));
    line.addAll(List.of(words));
    var process =
        new ProcessBuilder(line)
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("pki.out").toFile())
            .start();
    assertEquals(0, process.waitFor(), () -> line + ": " + said());
  }

  private String said() {
    try {
      return Files.readString(folder.resolve("pki.out"));
    } catch (IOException e) {
      return e.toString();
    }
  }

  private Path certificate(String name) {
    return folder.resolve(name + "-cert.pem");
  }

  private Path key(String name) {
    return folder.resolve(name + "-privkey.pem");
  }

  private Path authorities() {
    return folder.resolve("authorities.pem");
  }

  private void start() throws Exception {
    for (var member : MEMBERS) {
      try (var free = new ServerSocket(0)) {
        ports.put(member, free.getLocalPort());
      }
    }
    for (var member : MEMBERS) {
      var settings = settings(member);
      running.put(
          member, Instance.launch(folder.resolve(member), Ports.free(), "127.0.0.1", settings));
    }
    for (var instance : running.values()) {
      instance.awaitLine("Heddle is ready", PATIENCE);
    }
  }

  private Map<String, String> settings(String member) throws IOException {
    var sample = Sample.read("three-members.env");
    for (var other : MEMBERS) {
      var address = "192.0.2.1" + other.substring(1) + ":6646";
      sample = sample.with(other + "=" + address, other + "=127.0.0.1:" + ports.get(other));
    }
    return sample
        .with("HEDDLE_CLUSTER_MEMBER=m1", "HEDDLE_CLUSTER_MEMBER=" + member)
        .with("=192.0.2.11", "=127.0.0.1")
        .with("/etc/heddle/tls/m1-cert.pem", certificate(member))
        .with("/etc/heddle/tls/m1-privkey.pem", key(member))
        .with("/etc/heddle/tls/cacert.pem", authorities())
        .settings();
  }

  /**
   * The first byte that m1 sends to a client with this certificate; -1 if it closes the connection.
   */
  private int firstByte(String name, int patience) throws Exception {
    var files = TlsFiles.of(certificate(name), key(name), authorities());
    try (var tls = new Tls(files);
        var socket =
            tls.context()
                .getSocketFactory()
                .createSocket(InetAddress.getLoopbackAddress(), ports.get("m1"))) {
      socket.setSoTimeout(patience);
      return socket.getInputStream().read();
    }
  }

  private void awaitLost(String member) throws Exception {
    long deadline = System.nanoTime() + Instance.PATIENCE.toNanos();
    var gone = member + " +\\S+ +no .*";
    var shown = done(running.get("m1").console("heddle:cluster"));
    while (shown.lines().noneMatch(line -> line.matches(gone))) {
      assertTrue(System.nanoTime() < deadline, shown);
      shown = done(running.get("m1").console("heddle:cluster"));
    }
  }

  private static String done(Instance.Answer answer) {
    assertEquals(0, answer.status(), answer.output());
    return answer.output();
  }
}
