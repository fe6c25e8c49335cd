package io.heddle.northbound.client.doctor;

import io.heddle.model.host.HostSoftware;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Checks heddle-join on the hosts that have it, and what it and heddle-cni report. */
record HostSoftwareChecks(Evidence evidence) {
  private static final Pattern SETTING = Pattern.compile("(\\w+)=(\\d{1,10})");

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

  Result kernel() {
    var findings = new ArrayList<Finding>();
    var reporting = hosts().stream().filter(host -> !settings(host).isEmpty()).toList();
    long idle = DoctorLimits.IDLE_CONNECTION.toSeconds();
    for (var host : reporting) {
      var settings = settings(host);
      if (settings.getOrDefault("tcp_loose", 1L) == 0) {
        findings.add(
            setting(
                host,
                "picks up no open connections, so they end when a VM or gateway moves there",
                "tcp_loose to 1"));
      }
      long timeout = settings.getOrDefault("tcp_timeout_established", idle);
      if (timeout < idle) {
        findings.add(
            setting(
                host,
                "forgets idle TCP connections after " + timeout + " s, before their keepalives",
                "tcp_timeout_established to at least " + idle));
      }
    }
    return new Result(
        reporting.size() + " of " + hosts().size() + " hosts report their conntrack settings",
        findings);
  }

  private static Finding setting(Chassis host, String fault, String wanted) {
    var report =
        version(host).isEmpty() ? "" : ", and restart heddle-flows.service, which reports it";
    return new Finding(
        host.getName(), fault, "set the sysctl net.netfilter.nf_conntrack_" + wanted + report);
  }

  private static Map<String, Long> settings(Chassis host) {
    return SETTING
        .matcher(host.getOtherConfigOrDefault(HostSoftware.CONNTRACK_SETTINGS, ""))
        .results()
        .collect(
            Collectors.toMap(
                one -> one.group(1), one -> Long.valueOf(one.group(2)), (first, _) -> first));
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
