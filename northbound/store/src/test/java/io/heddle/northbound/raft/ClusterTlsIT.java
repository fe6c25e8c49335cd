package io.heddle.northbound.raft;

import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.northbound.raft.RaftStoreTest.committed;
import static io.heddle.northbound.raft.RaftStoreTest.put;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.heddle.model.problem.Problems;
import io.heddle.northbound.collector.SilentMembers;
import io.heddle.northbound.raft.settings.RaftLimits;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.Pki;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsFiles;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Members that use TLS among themselves, and peers that are no members. */
@Timeout(120)
class ClusterTlsIT {
  private static final Set<String> ALL = Set.of("m1", "m2", "m3");

  @TempDir Path data;
  @TempDir Path folder;
  private Pki pki;
  private final TreeMap<String, Tls> tls = new TreeMap<>();

  @BeforeEach
  void certificates() throws Exception {
    pki = new Pki(folder, "ca").issue("hv1");
    for (var member : ALL) {
      tls.put(member, new Tls(pki.issue(member).files(member)));
    }
  }

  @Test
  void membersCommitAndReplaceTheirLeader() throws Exception {
    try (var members = new TestCluster(data, tls)) {
      members.open("m1", "m2", "m3");
      members.await(v -> v.live().equals(ALL) && v.leader().isPresent());
      for (int i = 1; i <= 20; i++) {
        committed(members.store("m" + (1 + i % 3)).commit(put("s" + i)));
      }
      members.awaitRevision(21);
      var leader = members.view("m1").leader().orElseThrow();
      members.close(leader);
      var other = members.stores.keySet().iterator().next();
      members.await(other, v -> v.leader().filter(l -> !l.equals(leader)).isPresent());
      committed(members.store(other).commit(put("later")));
      members.open(leader);
      members.awaitRevision(22);
    }
  }

  @Test
  void onlyMembersCanConnect() throws Exception {
    var other = new Pki(folder, "other").issue("fake", "m3", 30);
    try (var members = new TestCluster(data, tls)) {
      members.open("m1", "m2", "m3");
      members.close("m3");
      var address = members.addresses.get("m1");
      try (var plain = new Socket(address.getAddress(), address.getPort())) {
        plain.setSoTimeout(20_000);
        plain.getOutputStream().write(new byte[64]);
        plain.getInputStream().readAllBytes();
      }
      var fake = TlsFiles.of(other.certificate("fake"), other.key("fake"), pki.authority());
      assertThrows(Exception.class, () -> read(members, new Tls(fake), 20_000));
      assertEquals(-1, read(members, new Tls(pki.files("hv1")), 20_000), "a host is no member");
      assertThrows(
          SocketTimeoutException.class, () -> read(members, tls.get("m3"), 500), "m3 is one");
    }
  }

  @Test
  void unauthenticatedConnectionsDoNotBlockMembers() throws Exception {
    var unauthenticated = new ArrayList<Socket>();
    try (var members = new TestCluster(data, tls)) {
      members.open("m1", "m2", "m3");
      members.close("m3");
      for (int i = 0; i <= 2 * RaftLimits.MEMBER_CONNECTIONS; i++) {
        var address = members.addresses.get("m" + (1 + i % 2));
        unauthenticated.add(new Socket(address.getAddress(), address.getPort()));
      }
      unauthenticated.get(0).setSoTimeout((int) Tls.HANDSHAKE.dividedBy(2).toMillis());
      assertEquals(-1, unauthenticated.get(0).getInputStream().read(), "others came");
      members.open("m3");
      members.await(v -> v.live().equals(ALL));
      committed(members.store("m3").commit(put("a member")));
    } finally {
      for (var stranger : unauthenticated) {
        stranger.close();
      }
    }
  }

  @Test
  void aMemberWithAnExpiredCertificateIsNamedAndReturnsAfterItsRenewal() throws Exception {
    var problems = new Problems();
    try (var members = new TestCluster(data, tls)) {
      members.open("m1", "m2", "m3");
      members.close("m3");
      tls.put("m3", Pki.runningForDays(pki.redate("ca", 30).redate("m3", -1).files("m3")));
      var returning = new FutureTask<>(() -> RaftStore.open(members.settings("m3")));
      new Thread(returning).start();
      try (var watch =
          new SilentMembers(members.store("m1").cluster(), problems, Scheduler.system())) {
        eventually(
            "the cause is named",
            () -> problems.list().toString().contains(": its certificate has expired;"));
        Pki.reload(tls.get("m3"), () -> pki.redate("m3", 30));
        members.stores.put("m3", returning.get());
        becomes(List.of(), problems::list);
        committed(members.store("m3").commit(put("renewed")));
      }
    }
  }

  /**
   * The steps of docs/security.md. A member restarts in the middle, to show that it can connect.
   */
  @Test
  void aRunningClusterChangesItsAuthority() throws Exception {
    var next = new Pki(Files.createDirectory(folder.resolve("next")), "ca");
    var both =
        Files.writeString(
            folder.resolve("both"),
            Files.readString(pki.authority()) + Files.readString(next.authority()));
    var old = new Tls(TlsFiles.of(pki.certificate("m3"), pki.key("m3"), both));
    try (var members = new TestCluster(data, tls)) {
      members.open("m1", "m2", "m3");
      // The members share this file.
      Pki.replace(pki.authority(), both);
      ALL.forEach(member -> Pki.reload(tls.get(member), () -> {}));
      for (var member : List.of("m1", "m2", "m3")) {
        next.issue(member);
        Pki.reload(
            tls.get(member),
            () -> {
              Pki.replace(pki.certificate(member), next.certificate(member));
              Pki.replace(pki.key(member), next.key(member));
            });
        if (member.equals("m1")) {
          restart(members, "m1");
        }
      }
      assertThrows(SocketTimeoutException.class, () -> read(members, old, 500), "still trusted");
      Pki.replace(pki.authority(), next.authority());
      ALL.forEach(member -> Pki.reload(tls.get(member), () -> {}));
      var refused = assertThrows(IOException.class, () -> read(members, old, 20_000));
      assertFalse(refused instanceof SocketTimeoutException);
      restart(members, "m2");
    }
  }

  private static void restart(TestCluster members, String member) throws Exception {
    members.close(member);
    members.open(member);
    members.await(v -> v.live().equals(ALL) && v.leader().isPresent());
    committed(members.store(member).commit(put("after " + member)));
  }

  private static int read(TestCluster members, Tls as, int patience) throws Exception {
    var address = members.addresses.get("m1");
    try (var socket =
        as.context().getSocketFactory().createSocket(address.getAddress(), address.getPort())) {
      socket.setSoTimeout(patience);
      return socket.getInputStream().read();
    }
  }
}
