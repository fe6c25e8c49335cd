package io.heddle.northbound.client.doctor;

import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.northbound.client.text.RowText;
import io.heddle.v1.Chassis;
import io.heddle.v1.HostActivity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The faults of supported Open vSwitch releases that no flows avoid. Both are in the userspace
 * datapath.
 */
record SwitchRisks(Evidence evidence) {
  /** Before commit c3f4d9fe5, a reassembled packet can fail an assertion of DPDK's buffers. */
  private static final Map<String, Integer> LONG_FRAGMENTS = Map.of("3.3", 4, "3.4", 2);

  /** Before commit 1116459b3, an expired connection with OVN's all-zero SNAT fails an assertion. */
  private static final Map<String, Integer> OVN_CONNECTIONS = Map.of("3.1", 3, "3.2", 3);

  private static final Pattern VERSION = Pattern.compile("(\\d+\\.\\d+)\\.(\\d{1,9})");
  private static final int NAMED = 10;

  /** Empty if the member has no rows to show, which other checks report. */
  static List<Chassis> read(HeddleClient client) {
    try {
      return client.northbound().listStale("Chassis").stream()
          .map(row -> RowText.row(row).as(Chassis.class))
          .toList();
    } catch (StatusRuntimeException unavailable) {
      return List.of();
    }
  }

  /** Returns the hosts that any VM can abort. */
  List<Finding> findings() {
    var findings = new ArrayList<Finding>();
    for (var host : inUserspace(SwitchRisks::hasDpdk)) {
      repaired(host, LONG_FRAGMENTS)
          .map(
              version ->
                  new Finding(
                      host.getName(),
                      "has Open vSwitch %s with DPDK, which aborts on the fragments of a 64 kB packet"
                          .formatted(host.getOpenVswitch()),
                      "upgrade it to " + version + " or later"))
          .ifPresent(findings::add);
    }
    return findings;
  }

  /** Names the hosts that are safe unless OVN has run on them, for the end of a summary. */
  String remarks() {
    var names = new TreeMap<String, List<String>>();
    for (var host : inUserspace(row -> true)) {
      repaired(host, OVN_CONNECTIONS)
          .ifPresent(v -> names.computeIfAbsent(v, any -> new ArrayList<>()).add(host.getName()));
    }
    return names.entrySet().stream()
        .map(
            hosts ->
                "; connections left by OVN can abort the userspace datapath of %s (repaired in %s)"
                    .formatted(some(hosts.getValue()), hosts.getKey()))
        .collect(Collectors.joining());
  }

  static String some(List<String> names) {
    return String.join(", ", names.subList(0, Math.min(NAMED, names.size())))
        + (names.size() > NAMED ? " and " + (names.size() - NAMED) + " more" : "");
  }

  private List<HostActivity> inUserspace(Predicate<Chassis> which) {
    Set<String> names =
        evidence.chassis().stream()
            .filter(row -> row.getOtherConfigOrDefault("datapath-type", "").equals("netdev"))
            .filter(which)
            .map(Chassis::getName)
            .collect(Collectors.toSet());
    return evidence.hosts().stream()
        .filter(host -> names.contains(host.getName()))
        .sorted(Comparator.comparing(HostActivity::getName))
        .toList();
  }

  private static boolean hasDpdk(Chassis row) {
    return row.getOtherConfigOrDefault("iface-types", "").contains("dpdk");
  }

  /**
   * Returns the release that repairs a fault, if the host has it.
   *
   * @param repairs the first repaired patch level of each affected series
   */
  private static Optional<String> repaired(HostActivity host, Map<String, Integer> repairs) {
    var version = VERSION.matcher(host.getOpenVswitch());
    if (!version.lookingAt()) {
      return Optional.empty();
    }
    return Optional.ofNullable(repairs.get(version.group(1)))
        .filter(patch -> Integer.parseInt(version.group(2)) < patch)
        .map(patch -> version.group(1) + "." + patch);
  }
}
