package io.heddle.northbound.client.doctor;

import io.heddle.model.host.HostSoftware;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Checks heddle-join on the hosts that have it. */
record HostSoftwareChecks(Evidence evidence) {
  /** Returns the hosts that are older than this version of the members. */
  List<Finding> outdated(String members) {
    return hosts().stream()
        .filter(host -> !version(host).isEmpty())
        .filter(host -> ClusterChecks.compare(version(host), members) < 0)
        .map(
            host ->
                new Finding(
                    host.getName(),
                    "has heddle-join " + version(host) + ", but the cluster " + members,
                    "upgrade its package heddle-host, or run heddle-join update there"))
        .toList();
  }

  Result flows() {
    var findings = new ArrayList<Finding>();
    var unkept = new ArrayList<String>();
    int copies = 0;
    for (var host : hosts()) {
      var state = host.getOtherConfigOrDefault(HostSoftware.KEPT_FLOWS, "");
      if (state.equals("yes")) {
        copies++;
      } else if (state.isEmpty()) {
        if (!version(host).isEmpty()) {
          findings.add(
              new Finding(
                  host.getName(),
                  "has no copy of its flows, because heddle-flows.service does not run",
                  "start it, or else run heddle-join keep-flows there as a service"));
        } else {
          unkept.add(host.getName());
        }
      } else if (!state.equals("starting")) {
        findings.add(
            new Finding(
                host.getName(),
                "has no current copy of its flows: " + state,
                "see journalctl -u heddle-flows there, and restart Open vSwitch only while a member answers"));
      }
    }
    return new Result(
        copies + " of " + hosts().size() + " hosts report a copy" + remark(unkept), findings);
  }

  /** Open vSwitch's own restart saves no meters, and one metered flow fails its whole restore. */
  private static String remark(List<String> unkept) {
    return unkept.isEmpty()
        ? ""
        : "; without a member, ovs-ctl restart loses the flows of "
            + SwitchRisks.some(unkept)
            + " if they have rate limits, observation, search_connections or over 300 shared router ports";
  }

  private List<Chassis> hosts() {
    return evidence.chassis().stream()
        .filter(host -> !host.getOtherConfigOrDefault("is-remote", "").equals("true"))
        .sorted(Comparator.comparing(Chassis::getName))
        .toList();
  }

  private static String version(Chassis host) {
    return host.getOtherConfigOrDefault(HostSoftware.VERSION, "");
  }
}
