package io.heddle.northbound.client.doctor;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.v1.Chassis;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.Installation;
import io.heddle.v1.api.Activity;
import io.heddle.v1.api.GetMembersResponse;
import io.heddle.v1.api.ProblemMessage;
import io.heddle.v1.api.SystemStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each fault of a healthy cluster is one finding, about the right machine. */
class DiagnosisTest {
  private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");

  private final SystemStatus.Builder status = SystemStatus.newBuilder();
  private final GetMembersResponse.Builder cluster = GetMembersResponse.newBuilder().setSelf("m1");
  private final Activity.Builder activity = Activity.newBuilder();
  private final List<ProblemMessage> problems = new ArrayList<>();
  private final List<Chassis> chassis = new ArrayList<>();
  private Duration took = Duration.ofMillis(20);

  @BeforeEach
  void healthy() {
    for (int i = 1; i <= 3; i++) {
      cluster.addMembersBuilder().setName("m" + i).setVotes(true).setLive(true).setLeads(i == 1);
      status.addChassisBuilder().setName("hv" + i).setConnected(true);
      activity
          .addMembersBuilder()
          .setMember("m" + i)
          .addHostsBuilder()
          .setName("hv" + i)
          .setMtu(1442)
          .setOpenVswitch("3.10.0");
      member(i)
          .setVersion("0.9.0.dev")
          .setClockMilliseconds(NOW.toEpochMilli())
          .setUptimeSeconds(100_000);
      member(i).setHeapBytes(1 << 30).setLiveHeapBytes(1 << 29).setFreeDiskBytes(1L << 31);
      member(i).addListenersBuilder().setName("ovsdb").setAddress("0.0.0.0").setTls(true);
      member(i).addListenersBuilder().setName("web").setAddress(i == 1 ? "::1" : "127.0.0.1");
      member(i).getBackupsBuilder().setIntervalSeconds(3600).setNewest(NOW.getEpochSecond() - 3600);
    }
    assertFindings();
  }

  private Installation.Builder member(int number) {
    return activity.getMembersBuilder(number - 1).getInstallationBuilder();
  }

  private Diagnosis diagnosis() {
    var evidence =
        new Evidence(
            status.build(),
            cluster.build(),
            activity.build(),
            problems,
            Optional.empty(),
            chassis,
            NOW,
            took,
            "0.9.0-dev");
    return Diagnosis.of(evidence, List.of());
  }

  private void assertFindings(String... expected) {
    var diagnosis = diagnosis();
    var found = new ArrayList<String>();
    diagnosis
        .results()
        .forEach(
            (check, result) ->
                result.findings().forEach(one -> found.add(check + " " + one.subject())));
    assertEquals(List.of(expected), found, diagnosis::text);
  }

  @Test
  void machines() {
    member(1).getListenersBuilder(1).setAddress("::");
    member(2).setFreeDiskBytes(500 << 20);
    member(3).setLiveHeapBytes(800 << 20);
    assertFindings("tls m1", "disk m2", "heap m3");
  }

  @Test
  void theSoftwareOfHosts() {
    reports("by-hand", null, null);
    reports("current", "0.9.0-dev", "yes");
    reports("newer", "0.10.0", "starting");
    assertFindings();
    reports("old", "0.8.1", "yes");
    reports("stopped", "0.9.0", null);
    reports("full", "0.9.0", "no space in /run");
    assertFindings("versions old", "flows full", "flows stopped");
    assertEquals(
        "2 of 6 hosts report a copy; without a member, ovs-ctl restart loses the flows of by-hand if they have rate limits, observation, search_connections or over 300 shared router ports",
        diagnosis().results().get(Check.FLOWS).summary());
  }

  @Test
  void theConntrackSettingsOfHosts() {
    Map.of(
            "usual", "tcp_loose=1,tcp_timeout_established=432000",
            "strict", "tcp_loose=0,tcp_timeout_established=7440",
            "hasty", "tcp_loose=1,tcp_timeout_established=600",
            "userspace", "",
            "garbled", "tcp_loose=,=,later=0")
        .forEach(
            (name, settings) ->
                chassis.add(
                    Chassis.newBuilder()
                        .setName(name)
                        .putOtherConfig("heddle-conntrack-settings", settings)
                        .build()));
    assertFindings("kernel hasty", "kernel strict");
    assertEquals(
        "set the sysctl net.netfilter.nf_conntrack_tcp_timeout_established to at least 7440",
        diagnosis().results().get(Check.KERNEL).findings().get(0).remedy());
  }

  private void reports(String name, String version, String copy) {
    var row = Chassis.newBuilder().setName(name);
    Optional.ofNullable(version).ifPresent(text -> row.putOtherConfig("heddle-host-version", text));
    Optional.ofNullable(copy).ifPresent(text -> row.putOtherConfig("heddle-kept-flows", text));
    chassis.add(row.build());
  }

  @Test
  void clocks() {
    member(1).setClockMilliseconds(NOW.toEpochMilli() + 5000);
    assertFindings("clocks m1");
    member(2).setClockMilliseconds(NOW.toEpochMilli() + 5000);
    member(3).setClockMilliseconds(NOW.toEpochMilli() + 5000);
    assertFindings("clocks this machine");
    took = Duration.ofSeconds(5);
    assertFindings();
  }

  @Test
  void backups() {
    member(1).clearBackups();
    member(2).clearBackups();
    assertFindings();
    member(3).getBackupsBuilder().setNewest(NOW.getEpochSecond() - 7200);
    assertFindings("backups m3");
    member(3).setUptimeSeconds(3);
    assertFindings();
    member(3).clearBackups();
    assertFindings("backups cluster");
  }

  @Test
  void recentBackupsThatAllLackMostRows() {
    member(1).getBackupsBuilder().setLacksMost(true);
    member(2).getBackupsBuilder().setLacksMost(true);
    assertFindings();
    member(3).getBackupsBuilder().setLacksMost(true);
    assertFindings("backups cluster");
  }

  @Test
  void aFailedMemberDoesNotJudgeTheCluster() {
    cluster.getMembersBuilderList().forEach(member -> member.setLive(false));
    problems.add(
        ProblemMessage.newBuilder()
            .setKind("Controller")
            .setName("m1")
            .setImpact(ProblemMessage.Impact.OUTAGE)
            .setMessage("the disk is full; free space")
            .build());
    assertFindings("majority m1", "majority m2", "majority m3", "disk m1");
  }

  @Test
  void versions() {
    member(1).setVersion("0.10.0");
    activity.getMembersBuilder(2).getHostsBuilder(0).setOpenVswitch("2.17.9");
    assertFindings("versions m2", "versions m3", "versions heddlectl", "versions hv3");
  }

  private void host(int number, String version, String datapath, String interfaces) {
    activity.getMembersBuilder(number - 1).getHostsBuilder(0).setOpenVswitch(version);
    var row = Chassis.newBuilder().setName("hv" + number);
    row.putOtherConfig("datapath-type", datapath).putOtherConfig("iface-types", interfaces);
    chassis.add(row.build());
  }

  @Test
  void aReleaseThatAnyVmCanAbortIsAFinding() {
    host(1, "3.3.3", "netdev", "dpdk,geneve");
    host(2, "3.4.1", "system", "dpdk,geneve");
    host(3, "3.4.1", "netdev", "geneve");
    assertFindings("versions hv1");
    assertEquals(
        "upgrade it to 3.3.4 or later",
        diagnosis().results().get(Check.VERSIONS).findings().get(0).remedy());
    host(1, "3.3.4", "netdev", "dpdk,geneve");
    assertFindings();
  }

  @Test
  void aReleaseThatOnlyOvnCanAbortIsNamedWithoutAFinding() {
    host(1, "3.1.0", "netdev", "geneve");
    host(2, "3.1.0", "system", "geneve");
    host(3, "3.1.3", "netdev", "geneve");
    assertFindings();
    assertEquals(
        "Heddle 0.9.0.dev, Open vSwitch 3.1.0, 3.1.3; connections left by OVN can abort the userspace datapath of hv1 (repaired in 3.1.3)",
        diagnosis().results().get(Check.VERSIONS).summary());
  }

  @Test
  void hosts() {
    status.addChassisBuilder().setName("hv4");
    status.addChassisBuilder().setName("far").setRemote(true);
    activity.getMembersBuilder(1).getHostsBuilder(0).setMtu(1342);
    assertFindings("hosts hv4", "mtu hv2");
  }

  @Test
  void members() {
    status.addLacking("the compiler has not started");
    assertFindings("majority m1");
    status.clearLacking();
    activity.addSilentMembers("m3").removeMembers(2);
    assertFindings("majority m3");
    cluster.removeMembers(2);
    assertFindings("majority cluster");
  }

  @Test
  void problemsCountUnlessTheyAreNotices() {
    var problem =
        ProblemMessage.newBuilder().setKind("Acl").setName("x").setMessage("is odd; correct it");
    problems.add(problem.setImpact(ProblemMessage.Impact.NOTICE).build());
    assertFindings();
    problems.add(problem.setImpact(ProblemMessage.Impact.DEGRADED).build());
    problems.add(problem.setKind("TLS").build());
    assertFindings("tls TLS x", "problems Acl x");
  }

  @Test
  void leasesSurviveWhatIsLeftAtTheirRenewal() {
    var usual =
        DhcpOptions.newBuilder().setCidr("10.0.1.0/24").putOptions("lease_time", "43200").build();
    var late = usual.toBuilder().setCidr("10.0.2.0/24").putOptions("T1", "42600").build();
    var ipv6 = DhcpOptions.newBuilder().setCidr("fd00::/64").build();
    assertEquals(
        "survive 360 min without a controller; those of 10.0.1.0/24 end first",
        Leases.check(Optional.of(List.of(ipv6, usual))).summary());
    assertEquals(
        "survive 10 min without a controller; those of 10.0.2.0/24 end first",
        Leases.check(Optional.of(List.of(usual, late))).summary());
  }
}
