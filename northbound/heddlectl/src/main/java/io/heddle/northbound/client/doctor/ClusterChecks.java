package io.heddle.northbound.client.doctor;

import io.heddle.v1.HostActivity;
import io.heddle.v1.Installation;
import io.heddle.v1.api.MemberStatus;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Checks that the members and the hosts are present and fit each other. */
record ClusterChecks(Evidence evidence) {
  private static final String OLDEST_OPEN_VSWITCH = "3.1";
  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  Result majority() {
    var members = evidence.cluster().getMembersList();
    var voters = members.stream().filter(MemberStatus::getVotes).toList();
    long live = voters.stream().filter(evidence::answers).count();
    var leader =
        members.stream().filter(MemberStatus::getLeads).map(MemberStatus::getName).findFirst();
    var count = live + " of " + voters.size() + " members answer";
    var findings = new ArrayList<Finding>();
    var self = evidence.cluster().getSelf();
    if (!evidence.hasMajority()
        && voters.size() > 1
        && (live == 0 || evidence.hasOutage("Controller", self))) {
      findings.add(
          new Finding(
              self,
              "takes no part in the cluster, and no other member has confirmed a majority",
              "repair this member, and run heddlectl doctor on the others, which may work"));
    } else if (!evidence.hasMajority()) {
      findings.add(
          new Finding(
              "cluster",
              "only " + count + ", which is no majority, so nothing can be changed",
              "start the others, or check the network to them. Only if they are gone for good, follow disaster-recovery.md in the manual, which keeps this member's rows"));
    } else if (leader.isEmpty()) {
      findings.add(
          new Finding(
              "cluster",
              "there is no leader",
              "try again after the election. If it lasts, check the network between the members in both directions"));
    } else {
      for (var lack : evidence.status().getLackingList()) {
        findings.add(
            new Finding(
                evidence.cluster().getSelf(),
                "is not ready: " + lack,
                "wait with heddlectl status --until-ready 120. If it lasts, see heddlectl log"));
      }
    }
    for (var member : members) {
      if (!evidence.answers(member) && !evidence.hasOutage("Controller", member.getName())) {
        findings.add(
            new Finding(
                member.getName(),
                "does not answer at " + member.getAddress(),
                "start it, or check the network to it"));
      } else if (!member.getVotes()) {
        findings.add(
            new Finding(
                member.getName(),
                "does not vote yet",
                "wait until it has the rows. If it lasts, see its log"));
      }
    }
    if (members.size() % 2 == 0) {
      findings.add(
          new Finding(
              "cluster",
              "%d members tolerate no more failures than %d"
                  .formatted(members.size(), members.size() - 1),
              "use 3 or 5 members"));
    }
    return new Result(
        members.size() == 1
            ? "a single controller, without a standby"
            : count + ", and " + leader.orElse("none") + " leads",
        findings);
  }

  Result versions() {
    var findings = new ArrayList<Finding>();
    var newest =
        evidence.installations().values().stream()
            .map(Installation::getVersion)
            .max(ClusterChecks::compare)
            .orElse(evidence.ownVersion());
    for (var member : evidence.installations().entrySet()) {
      var version = member.getValue().getVersion();
      if (!version.equals(newest)) {
        findings.add(
            new Finding(
                member.getKey(),
                "runs Heddle " + version + ", but another member " + newest,
                "finish the upgrade, one member at a time"));
      }
    }
    if (compare(evidence.ownVersion(), newest) < 0) {
      findings.add(
          new Finding(
              "heddlectl",
              "has version " + evidence.ownVersion() + ", but the cluster " + newest,
              "upgrade it on this machine"));
    }
    var switches = new TreeSet<String>();
    for (var host : evidence.hosts()) {
      var version = host.getOpenVswitch();
      if (NUMBER.matcher(version).lookingAt()) {
        switches.add(version);
        if (compare(version, OLDEST_OPEN_VSWITCH) < 0) {
          findings.add(
              new Finding(
                  host.getName(),
                  "has Open vSwitch " + version + ", with which Heddle is not tested",
                  "upgrade it to " + OLDEST_OPEN_VSWITCH + " or later"));
        }
      }
    }
    findings.addAll(new HostSoftwareChecks(evidence).outdated(newest));
    var risks = new SwitchRisks(evidence);
    findings.addAll(risks.findings());
    return new Result(
        "Heddle "
            + newest
            + (switches.isEmpty() ? "" : ", Open vSwitch " + String.join(", ", switches))
            + risks.remarks(),
        findings);
  }

  Result hosts() {
    var own =
        evidence.status().getChassisList().stream().filter(host -> !host.getRemote()).toList();
    var remedy =
        !evidence.cluster().getMembersList().stream().allMatch(evidence::answers)
            ? "bring the missing members back first"
            : "start Open vSwitch there, and check its connections with ovs-vsctl show. Its Chassis row must stay while it has VMs";
    var findings =
        own.stream()
            .filter(host -> !host.getConnected() && !evidence.hasOutage("Chassis", host.getName()))
            .map(
                host ->
                    new Finding(
                        host.getName(), "no member that answers controls its switch", remedy));
    return new Result(own.size() + " connected", findings.toList());
  }

  /** Tunnels that lose long probes, and DHCP options that promise too much, are problems. */
  Result mtu() {
    var hosts =
        evidence.hosts().stream()
            .filter(host -> host.getMtu() > 0)
            .sorted(Comparator.comparingInt(HostActivity::getMtu))
            .toList();
    if (hosts.isEmpty()) {
      return new Result("no host reports tunnels", List.of());
    }
    var usual = hosts.get(hosts.size() / 2);
    var findings =
        hosts.stream()
            .filter(host -> host.getMtu() < usual.getMtu())
            .map(
                host ->
                    new Finding(
                        host.getName(),
                        "its tunnels carry %d bytes, but those of %s carry %d"
                            .formatted(host.getMtu(), usual.getName(), usual.getMtu()),
                        "give the hosts the same MTU, ovn-encap-mtu and ovn-encap-type"));
    return new Result("VMs can use " + evidence.status().getMtu(), findings.toList());
  }

  /** Compares only the numbers, because bundles write a suffix such as "-dev" in another way. */
  static int compare(String one, String other) {
    return Arrays.compare(numbers(one), numbers(other));
  }

  private static int[] numbers(String version) {
    return NUMBER
        .matcher(version)
        .results()
        .limit(3)
        .mapToInt(number -> Integer.parseInt(number.group()))
        .toArray();
  }
}
