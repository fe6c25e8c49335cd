package io.heddle.northbound.grpc;

import static io.heddle.northbound.grpc.TestServer.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.Needs;
import io.heddle.model.SourceTree;
import io.heddle.model.Thorough;
import io.heddle.model.problem.Problem;
import io.heddle.model.store.Edit;
import io.heddle.northbound.authority.ClusterFolder;
import io.heddle.northbound.authority.JoinToken;
import io.heddle.northbound.authority.MemberJoin;
import io.heddle.tls.Pem;
import io.heddle.tls.Tls;
import io.heddle.tls.TlsPeer;
import io.heddle.v1.AuditRecord;
import io.heddle.v1.AuthorityChange;
import io.heddle.v1.Chassis;
import io.heddle.v1.Identity;
import io.heddle.v1.Origin;
import io.heddle.v1.api.InviteRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The cluster's own authority on a real store, with the printed commands, curl and openssl. */
class EnrolmentTest extends EnrolmentFixture {
  @Test
  void aClientHasItsRoleUntilItIsReplacedOrRevoked() throws Exception {
    var command = invite("client", "app", "read").getCommand();
    join(command, "first", "has joined");
    join(command, "second", "unknown, replaced or used");
    shell("stat -c %a first/key.pem", "600");
    call("first", "ListProblems", "=200");
    call("first", "Commit", "has the role read");

    command = invite("client", "app", "WRITE").getCommand();
    call("first", "Commit", "has the role read");
    join(command, "second", "has joined");
    call("second", "Commit", "=200");
    var example = SourceTree.path("distribution/src/main/assembly/examples/api/add_switch");
    shell(
        "no_proxy='*' sh '%s.sh' https://127.0.0.77:%d second".formatted(example, port),
        "\"name\":\"from-curl\"");
    shell(
        "no_proxy='*' python3 '%s.py' https://127.0.0.77:%d second".formatted(example, port),
        "from-python\n");
    call("first", "ListProblems", "has no role");
    shell("first/heddle-join renew", "replaced or revoked");

    enrolment.revoke("app").join();
    call("second", "ListProblems", "has no role");
    shell("second/heddle-join renew", "replaced or revoked");
    assertEquals(
        List.of(
            "revoked the client app",
            "admitted the client app as write",
            "invited the client app as write",
            "admitted the client app as read",
            "invited the client app as read"),
        store
            .audit()
            .newestFirst(0, Long.MAX_VALUE)
            .map(AuditRecord::getAccess)
            .filter(words -> !words.isEmpty())
            .toList());
  }

  @Test
  void onlyAClientCanHaveAMailAddressAsItsName() throws Exception {
    join(invite("client", "alice@example.net", "read").getCommand(), "alice", "has joined");
    shell("alice/heddle-join renew", "alice@example.net is renewed");
    call("alice", "ListProblems", "=200");
    call("alice", "Commit", "alice@example.net");
    assertThrows(CompletionException.class, () -> invite("host", "hv@example.net", ""));
  }

  @Test
  void aClientRepeatsItsJoinAndLeaves() throws Exception {
    var command = invite("client", "app", "read").getCommand() + " --may-exist";
    join(command, "app", "has joined. ");
    shell("cp -r app copy", "");
    join(command, "app", "has joined already");
    shell("diff -r app copy && echo same", "same");
    shell(
        "curl -s --noproxy '*' --cacert app/ca.pem -d '' https://127.0.0.77:%d/join/leave"
            .formatted(port),
        "needs the certificate");
    shell("app/heddle-join leave && rmdir app && echo empty", "has left.\nempty");
    call("copy", "ListProblems", "has no role");
    join(command, "copy", "unknown, replaced or used");

    join(invite("client", "app", "read").getCommand(), "app", "has joined. ");
    join(invite("client", "app", "write").getCommand() + " --may-exist", "app", "has joined. ");
    call("app", "Commit", "=200");
    shell("copy/heddle-join leave", "has left");
    call("app", "ListProblems", "=200");
  }

  @Test
  void oneInvitationAdmitsSoManyHostsButNoKnownName() throws Exception {
    var old = host("old");
    host("gone");
    enrolment.revoke("gone").join();
    invite("host", "awaited", "");
    store
        .commit(
            Edit.observation(
                Edit.put(
                    Chassis.newBuilder()
                        .setName("manual")
                        .setHostname("manual.example.net")
                        .build())))
        .join();
    var request = InviteRequest.newBuilder().setType("host").setName("rack").setUses(12);
    refused("only hosts", () -> enrolment.invite(request.clone().setType("member").build()).join());
    refused(
        "name of a host", () -> enrolment.invite(request.clone().setName("old").build()).join());
    var token = JoinToken.parse(enrolment.invite(request.build()).join().getToken());
    for (var name :
        List.of("old", "gone", "awaited", "manual", "manual.example.net", "heddle", "rack")) {
      shell(redeeming(token, "host/" + name), "is or was in use");
    }
    assertEquals("", refusal(old));
    shell(redeeming(token, "member/new"), "is for a host");
    ahead = Duration.ofMinutes(61);
    shell(redeeming(token, "host/new"), "expired at");
    ahead = Duration.ZERO;

    shell(
        "for i in $(seq 14); do "
            + redeeming(token, "host/h$i")
            + " >h$i & done; wait;"
            + " echo $(grep -l CERTIFICATE h* | wc -l) and $(grep -l 'all its hosts' h* | wc -l)",
        "12 and 2");
    var audited =
        store.audit().newestFirst(0, Long.MAX_VALUE).findFirst().orElseThrow().getAccess();
    assertTrue(
        audited.matches("admitted the host h\\d+, the invitation rack may admit 0 hosts"), audited);

    var second = JoinToken.parse(enrolment.invite(request.build()).join().getToken());
    enrolment.revoke("rack").join();
    shell(redeeming(second, "host/new"), "token is unknown");
  }

  private static String redeeming(JoinToken token, String path) {
    return "openssl ecparam -genkey -noout -name prime256v1 | openssl pkey -pubout | curl -s --noproxy '*' --cacert cluster/ca.pem"
        + " -H 'Authorization: Bearer %s' --data-binary @- https://%s/join/%s"
            .formatted(token.secret(), token.server(), path);
  }

  @Test
  @Thorough
  void theAuthorityIsReplacedAsFastAsItsSlowestMachine() throws Exception {
    join(invite("client", "quick", "admin").getCommand(), "quick", "has joined");
    join(invite("client", "slow", "read").getCommand(), "slow", "has joined");
    shell("cp -r slow stale && cp -r cluster stolen", "");
    var before = tls.own().enrolled().orElseThrow();
    enrolment.replacement().begin(Origin.newBuilder().setWho("operator").build()).join();
    assertEquals(
        "began to replace the authority",
        store.audit().newestFirst(0, Long.MAX_VALUE).findFirst().orElseThrow().getAccess());
    for (int step = 1; step <= 3; step++) {
      var waiting = step + " [quick, slow]";
      eventually(waiting, () -> replacement().equals(waiting));
      shell("quick/heddle-join renew", "is renewed");
      if (step < 3) {
        // As a recovery does.
        var kind = AuthorityChange.class;
        store
            .commit(
                Edit.observation(
                    Edit.delete(kind, store.snapshot().rows(kind).keySet().iterator().next())))
            .join();
      }
      enrolment.replacement().begin(Origin.getDefaultInstance()).join();
      assertEquals(step + " [slow]", replacement());
      call("quick", "ListProblems", "=200");
      call("slow", "ListProblems", "=200");
      shell("slow/heddle-join renew", "is renewed");
    }
    eventually("the end", () -> replacement().equals("0 []"));
    assertTrue(before.isMemberWith(tls.own().enrolled().orElseThrow()));
    call("slow", "ListProblems", "=200");
    shell("openssl verify -CAfile slow/ca.pem stolen/certificate.pem", "verification failed");
    shell("echo $(grep -c BEGIN cluster/ca-key.pem) key", "1 key");
    shell("cp slow/ca.pem stale/", "");
    call("stale", "ListProblems", "=000");
    join(invite("client", "late", "read").getCommand(), "late", "has joined");
  }

  /** Incus 7.0 reads its files at its start, and trusts only the first certificate of ca.pem. */
  @Test
  @Thorough
  void aClientThatKeepsOnlyTheFirstAuthorityConnectsDuringAReplacement() throws Exception {
    join(invite("client", "incus", "write").getCommand(), "incus", "has joined");
    join(invite("client", "slow", "read").getCommand(), "slow", "has joined");
    Files.writeString(
        top.resolve("incus/reload"),
        "mkdir -p ../daemon && cp certificate.pem key.pem ../daemon && openssl x509 -in ca.pem >../daemon/ca.pem");
    shell("cd incus && sh reload && cp -r ../cluster ../stolen", "");
    enrolment.replacement().begin(Origin.getDefaultInstance()).join();
    for (int step = 1; step <= 3; step++) {
      var waiting = step + " [incus, slow]";
      eventually(waiting, () -> replacement().equals(waiting));
      call("daemon", "ListProblems", "=200");
      shell("incus/heddle-join renew", "is renewed");
      call("daemon", "ListProblems", "=200");
      shell("cat cluster/certificate.pem >>presented.pem && slow/heddle-join renew", "is renewed");
    }
    eventually("the end", () -> replacement().equals("0 []"));
    call("daemon", "ListProblems", "=200");
    shell(
        "openssl verify -CAfile daemon/ca.pem -untrusted presented.pem stolen/certificate.pem",
        "verification failed");
    shell("echo $(grep -c BEGIN cluster/certificate.pem) certificate", "1 certificate");
  }

  @Test
  @Thorough
  void aMemberThatJoinsDuringAReplacementIsTrustedByTheOldAuthority() throws Exception {
    join(invite("client", "app", "read").getCommand(), "app", "has joined");
    enrolment.replacement().begin(Origin.getDefaultInstance()).join();
    eventually("step 1", () -> replacement().equals("1 [app]"));
    shell("app/heddle-join renew", "is renewed");
    eventually("step 2", () -> replacement().equals("2 [app]"));
    var other = new ClusterFolder(Files.createDirectory(top.resolve("m2")));
    var members = MemberJoin.fetch(JoinToken.parse(invite("member", "m2", "").getToken()), other);
    members.put("m2", "192.0.2.2:6646");
    other.configure("m2", members, Instant.now());
    shell(
        "openssl x509 -in app/ca.pem >first.pem && openssl verify -CAfile first.pem -untrusted m2/certificate.pem m2/certificate.pem",
        ": OK");
    assertFalse(other.renew(Instant.now()));
    call("m2", "ListProblems", "=200");
  }

  @Test
  @Thorough
  void aProgramIsReloadedMonthlyAndItsFailureHoldsAReplacement() throws Exception {
    join(invite("client", "app", "read").getCommand(), "app", "has joined");
    var renew = "app/heddle-join renew && echo $(wc -l <runs) runs";
    shell("echo 'echo >>../runs' >app/reload && " + renew, "1 runs");
    shell("touch -d '29 days ago' app/reloaded && " + renew, "1 runs");
    shell("touch -d '31 days ago' app/reloaded && " + renew, "2 runs");
    shell(renew, "2 runs");

    enrolment.replacement().begin(Origin.getDefaultInstance()).join();
    eventually("step 1", () -> replacement().equals("1 [app]"));
    shell("echo 'exit 1' >app/reload && " + renew, "reload has failed");
    assertEquals("1 [app]", replacement());
    shell("echo 'echo >>../runs' >app/reload && " + renew, "3 runs");
    eventually("step 2", () -> replacement().equals("2 [app]"));
  }

  @Test
  void onlyTheKnownKeyOfAMemberGetsTheAuthoritysKeys() throws Exception {
    join(invite("client", "app", "admin").getCommand(), "app", "has joined");
    var forged = new ClusterFolder(Files.createDirectory(top.resolve("forged")));
    forged.copyAuthority(folder.backUp().get("ca.pem"), folder.backUp().get("ca-key.pem"));
    forged.configure("heddle", folder.members(), Instant.now());
    eventually("the member has its row", () -> store.snapshot().rows(Identity.class).size() == 2);
    var curl =
        "curl -s --noproxy '*' --cacert cluster/ca.pem https://127.0.0.77:" + port + "/join/keys";
    shell(curl, "needs the certificate of a member");
    for (var caller : List.of("app", "forged", "cluster")) {
      shell(
          curl + " --cert %1$s/certificate.pem --key %1$s/key.pem".formatted(caller),
          caller.equals("cluster") ? "PRIVATE KEY" : "needs the certificate of a member");
    }
  }

  private String replacement() {
    var status = enrolment.replacement().status().join();
    return status.getStep() + " " + status.getMissingList();
  }

  @Test
  void furtherNamesOfAMemberOutlastItsRenewals() throws Exception {
    var other = new ClusterFolder(Files.createDirectory(top.resolve("other")));
    other.createAuthority();
    other.configure("m1", new TreeMap<>(Map.of("m1", "192.0.2.1:6646")), Instant.now());
    var verify =
        "openssl verify -CAfile other/ca.pem -verify_hostname heddle.example.net -verify_ip 2001:db8::9 other/certificate.pem";
    other.nameAlso("Heddle.example.net., [2001:db8::9]", Instant.now());
    shell(verify, ": OK");
    refused("neither an IP address nor a DNS name", () -> other.nameAlso("a/b", Instant.now()));
    assertTrue(other.renew(Instant.now().plus(Duration.ofDays(31))));
    shell(verify, ": OK");
    other.nameAlso("", Instant.now());
    shell(verify, "mismatch");

    assertTrue(other.renew(Instant.now().plus(Duration.ofDays(1000))));
    var late = Pem.certificates(Files.readString(other.tls().certificate().file())).get(0);
    var span = Duration.between(late.getNotBefore().toInstant(), late.getNotAfter().toInstant());
    assertTrue(span.toDays() < 825, "Safari refuses " + span);
  }

  @Test
  void aTokenExpiresAndFitsOnlyItsNameTypeAndAuthority() throws Exception {
    var invitation = invite("client", "app", "read");
    var token = JoinToken.parse(invitation.getToken());
    var command = invitation.getCommand();
    var other = new ClusterFolder(Files.createDirectory(top.resolve("member")));
    join(command.replace(token.authority(), "0".repeat(64)), "app", "another authority");
    join(command.replaceFirst("sha256//....", "sha256//AAAA"), "app", "pinned public key");
    join(command.replace("'app/", "'heddle/"), "app", "token is unknown");
    join(command.replace(token.secret(), "0".repeat(32)), "app", "token is unknown");
    refused("is for a client", () -> MemberJoin.fetch(token, other));
    refused(
        "another authority",
        () -> MemberJoin.fetch(new JoinToken("app", token.secret(), "0", token.server()), other));
    shell(
        "curl -sk --noproxy '*' --data-binary @cluster/public.pem https://%s/join/member/heddle"
            .formatted(token.server()),
        "key is unknown");
    ahead = Duration.ofMinutes(61);
    join(command, "app", "expired at");
    ahead = Duration.ofMinutes(50);
    join(command, "app", "has joined");
    refused("name of a client", () -> invite("host", "app", ""));
    refused("running member", () -> invite("host", "heddle", ""));
    refused("64 letters", () -> invite("host", "a,OU=b", ""));
    refused("needs a role", () -> invite("client", "b", ""));
  }

  @Test
  void aClientThatWasOffForAYearRenews() throws Exception {
    ahead = Duration.ofDays(-365);
    join(invite("client", "app", "read").getCommand(), "app", "has joined");
    ahead = Duration.ZERO;
    call("app", "ListProblems", "=000");
    eventually("a problem", () -> problems.list().toString().contains("not renewed"));
    shell(
        "app/heddle-join renew && openssl verify -purpose sslclient -CAfile cluster/ca.pem app/certificate.pem",
        ": OK");
    shell(
        "openssl verify -purpose sslserver -CAfile cluster/ca.pem app/certificate.pem",
        "certificate purpose");
    call("app", "ListProblems", "=200");
    eventually("no problem", () -> problems.list().isEmpty());
  }

  @Test
  void aMemberJoinsAndRenewsItsOwnCertificate() throws Exception {
    var other = new ClusterFolder(Files.createDirectory(top.resolve("m2")));
    var members = MemberJoin.fetch(JoinToken.parse(invite("member", "m2", "").getToken()), other);
    assertEquals(folder.members(), members);
    members.put("m2", "[2001:db8::2]:6646");
    other.configure("m2", members, Instant.now().minus(Duration.ofDays(100)));
    assertTrue(other.renew(Instant.now()));
    assertFalse(other.renew(Instant.now().plus(Duration.ofDays(29))));
    shell(
        "openssl verify -purpose sslserver -verify_ip 2001:db8::2 -CAfile cluster/ca.pem m2/certificate.pem",
        ": OK");
    call("m2", "Commit", "=200");
    assertTrue(
        peer("m2").enrolled().orElseThrow().isMemberWith(tls.own().enrolled().orElseThrow()));

    other.nameAlso("heddle.example.net", Instant.now());
    var ended = new CompletableFuture<String>();
    assertEquals(Optional.empty(), tls.members().refusal(ended, peer("m2"), ended::complete));
    MemberJoin.fetch(
        JoinToken.parse(invite("member", "m2", "").getToken()),
        new ClusterFolder(Files.createDirectory(top.resolve("successor"))));
    assertTrue(ended.get(2, TimeUnit.MINUTES).contains("former member m2"));

    folder.configure("heddle", folder.members(), Instant.now().minus(Duration.ofDays(31)));
    shell(
        "for i in $(seq 600); do openssl x509 -in cluster/certificate.pem -checkend 7689600 && break; sleep 0.2; done",
        "will not expire");
  }

  @Test
  void aRevokedHostLosesItsConnectionAndChassisAlsoAfterARecovery() throws Exception {
    var good = host("hv1");
    var bad = host("hv2");
    join(invite("client", "app", "admin").getCommand(), "app", "has joined");
    assertTrue(refusal(peer("app")).contains("that of a client"));
    assertFalse(good.enrolled().orElseThrow().isMemberWith(tls.own().enrolled().orElseThrow()));
    call("hv1", "ListProblems", "has no role");
    store.commit(Edit.observation(Edit.put(Chassis.newBuilder().setName("hv2").build()))).join();
    assertEquals(1, store.snapshot().rows(Chassis.class).size());
    var ended = new CompletableFuture<String>();
    assertEquals(Optional.empty(), tls.hosts().refusal(ended, bad, ended::complete));

    enrolment.revoke("hv2").join();
    assertTrue(ended.get(2, TimeUnit.MINUTES).contains("revoked"));
    eventually("the chassis is gone", () -> store.snapshot().rows(Chassis.class).isEmpty());
    assertEquals("", refusal(good));
    shell(
        "for i in $(seq 600); do grep -q %s cluster/identities || exec echo saved; sleep 0.2; done"
            .formatted(bad.enrolled().orElseThrow().key()),
        "saved");

    parts.close();
    folder.recover();
    start("new store");
    eventually("the member has its row", () -> !store.snapshot().rows(Identity.class).isEmpty());
    assertNotEquals("", refusal(good));
    eventually("a problem", () -> problems.list().toString().contains("heddlectl restore"));
    assertTrue(refusal(good).contains("leave the host as it is"), refusal(good));
    assertNotEquals("", refusal(host("hv3")), "an invited host would get the empty network");
    store.commit(Edit.observation(Edit.put(Chassis.newBuilder().setName("hv1").build()))).join();
    eventually("the host is admitted", () -> refusal(good).isEmpty());
    assertNotEquals("", refusal(bad));
  }

  @Test
  @Thorough
  void aRefusedDeletionOfARevokedHostIsAProblemAndDelaysNoOther() throws Exception {
    for (var name : List.of("hv1", "hv2")) {
      host(name);
      store.commit(Edit.observation(Edit.put(Chassis.newBuilder().setName(name).build()))).join();
    }
    var kept = store.snapshot().rowByName(Chassis.class, "hv1").orElseThrow().uuid();
    upkeeps.refuse(all -> all.getOperationsList().contains(Edit.delete(Chassis.class, kept)));
    enrolment.revoke("hv1").join();
    enrolment.revoke("hv2").join();
    eventually("a problem", () -> problems.list().toString().contains("not today"));
    assertEquals(List.of("hv1"), problems.list().stream().map(Problem::name).toList());
    eventually("hv2 is gone", () -> store.snapshot().rows(Chassis.class).size() == 1);
    upkeeps.refuse(all -> false);
    eventually("hv1 is gone", () -> store.snapshot().rows(Chassis.class).isEmpty());
    eventually("no problem", () -> problems.list().isEmpty());
  }

  @Test
  @Thorough
  void aRefusedStepOfAReplacementIsAProblem() throws Exception {
    eventually("the member has its row", () -> !store.snapshot().rows(Identity.class).isEmpty());
    upkeeps.refuse(all -> true);
    enrolment.replacement().begin(Origin.getDefaultInstance()).join();
    var message =
        "cannot continue to replace the authority: the store refuses the change: not today";
    eventually("a problem", () -> problems.list().toString().contains(message));
    upkeeps.refuse(all -> false);
    eventually("no problem", () -> problems.list().isEmpty());
  }

  private String refusal(TlsPeer peer) {
    return tls.hosts().refusal(peer, peer, why -> {}).orElse("");
  }

  /** The requests of the script, without Open vSwitch. */
  private TlsPeer host(String name) throws Exception {
    var token = JoinToken.parse(invite("host", name, "").getToken());
    shell(
        """
        mkdir %1$s && cd %1$s && cp ../cluster/ca.pem . && openssl ecparam -genkey -noout -name prime256v1 >key.pem &&
        openssl pkey -in key.pem -pubout | curl -s --noproxy '*' --cacert ca.pem -H 'Authorization: Bearer %2$s' --data-binary @- https://%3$s/join/host/%1$s | tee certificate.pem
        """
            .formatted(name, token.secret(), token.server()),
        "manager ssl:127.0.0.77:2");
    return peer(name);
  }

  private TlsPeer peer(String name) throws Exception {
    return new Tls(new ClusterFolder(top.resolve(name)).tls()).own();
  }

  private void join(String command, String into, String expected) throws Exception {
    shell(command + " --timer no --folder=" + into, expected);
  }

  private void call(String client, String method, String expected) throws Exception {
    shell(
        "cd %s && curl -sS --noproxy '*' --cacert ca.pem --cert certificate.pem --key key.pem -w '=%%{http_code}' -d {} https://127.0.0.77:%d/v1/Northbound/%s"
            .formatted(client, port, method),
        expected);
  }

  private void shell(String command, String expected) throws Exception {
    Needs.programs("curl", "openssl");
    var process =
        new ProcessBuilder("sh", "-c", command)
            .directory(top.toFile())
            .redirectErrorStream(true)
            .start();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(output.contains(expected), command + "\n" + output);
  }

  private static void refused(String why, Executable request) {
    var message = assertThrows(RuntimeException.class, request).getMessage();
    assertTrue(message.contains(why), message);
  }
}
