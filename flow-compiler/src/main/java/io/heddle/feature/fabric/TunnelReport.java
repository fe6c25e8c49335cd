package io.heddle.feature.fabric;

import io.heddle.model.host.Encryption;
import io.heddle.model.host.TunnelPlan;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.net.TunnelType;
import io.heddle.model.net.TunnelUse;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/** Reports chassis whose tunnels carry nothing, with possible causes. */
final class TunnelReport {
  private static final String NOTHING = "no packet passes";
  private static final String CAUSES =
      "; check ovn-encap-ip, the network between them, and firewalls that block %s";

  private static final String ENCRYPTED_CAUSES =
      "; check ovn-encap-ip, that ovs-monitor-ipsec runs on both, that each certificate has the name"
          + " of its chassis, and firewalls that block ESP, UDP ports 500 and 4500, or %s";
  private static final String NO_LONG_PACKET = "no packet of %d bytes passes";
  private static final String TOO_LONG =
      "; set ovn-encap-mtu on the hosts to the MTU of the network between them, or increase that";
  private static final String NEW_BLOCKED =
      "; their present tunnel works, so it stays; allow %s in the firewalls of the hosts and between"
          + " them, or change options:encapsulation";
  private static final String OWN_BLOCKED =
      "; their present tunnel works, so it stays; give both the same ovn-encap-type, and allow its"
          + " packets in the firewalls of the hosts and between them";
  private static final int NAMED = 3;

  private final Snapshot snapshot;
  private final TunnelPlan plan;
  private final Impact impact;
  private final String fault;
  private final String causes;
  private final List<Problem> problems = new ArrayList<>();

  private TunnelReport(Snapshot snapshot, Impact impact, String fault, String causes) {
    this.impact = impact;
    this.snapshot = snapshot;
    this.plan = TunnelPlan.of(snapshot);
    this.fault = fault;
    this.causes = causes;
  }

  static List<Problem> of(Snapshot snapshot, Set<ChassisPair> broken) {
    var causes = Encryption.isRequired(snapshot) ? ENCRYPTED_CAUSES : CAUSES;
    return new TunnelReport(snapshot, Impact.OUTAGE, NOTHING, causes).report(broken);
  }

  /**
   * Reports tunnels that lose only long packets.
   *
   * @param mtu that of the packets that they lose
   */
  static List<Problem> ofNarrow(Snapshot snapshot, Set<ChassisPair> narrow, int mtu) {
    return new TunnelReport(snapshot, Impact.OUTAGE, NO_LONG_PACKET.formatted(mtu), TOO_LONG)
        .report(narrow);
  }

  /**
   * Reports new tunnels that lose their probes while those in use work.
   *
   * @param protocol that of the new tunnels; empty for those of the hosts' own settings
   */
  static List<Problem> ofTrial(
      Snapshot snapshot, Set<ChassisPair> blocked, Optional<TunnelProtocol> protocol) {
    var fault =
        "no packet of " + protocol.map(String::valueOf).orElse("ovn-encap-type") + " passes";
    var causes = protocol.map(p -> NEW_BLOCKED.formatted(p.allowed())).orElse(OWN_BLOCKED);
    return new TunnelReport(snapshot, Impact.DEGRADED, fault, causes).report(blocked);
  }

  private List<Problem> report(Set<ChassisPair> broken) {
    byChassis(broken).forEach(this::add);
    return problems;
  }

  /**
   * Assigns each tunnel to that of its ends which has more broken tunnels, since it explains those
   * of others. Returns the other ends, beginning with the chassis that has most.
   */
  static Map<UUID, Set<UUID>> byChassis(Set<ChassisPair> broken) {
    var assigned = new LinkedHashMap<UUID, Set<UUID>>();
    var peers = new HashMap<UUID, Set<UUID>>();
    for (var pair : broken) {
      peers.computeIfAbsent(pair.from(), c -> new TreeSet<>()).add(pair.to());
      peers.computeIfAbsent(pair.to(), c -> new TreeSet<>()).add(pair.from());
    }
    var worstLast =
        new TreeSet<>(
            Comparator.<UUID>comparingInt(c -> peers.get(c).size())
                .thenComparing(Comparator.reverseOrder()));
    worstLast.addAll(peers.keySet());
    while (!worstLast.isEmpty()) {
      var worst = worstLast.pollLast();
      assigned.put(worst, peers.get(worst));
      for (var other : peers.get(worst)) {
        worstLast.remove(other);
        peers.get(other).remove(worst);
        if (!peers.get(other).isEmpty()) {
          worstLast.add(other);
        }
      }
    }
    return assigned;
  }

  private void add(UUID chassis, Set<UUID> peers) {
    var types = new LinkedHashSet<TunnelProtocol>();
    var own = text(chassis, types);
    if (peers.size() >= TunnelCheckLimits.TOGETHER) {
      var some = peers.stream().limit(NAMED).map(this::name).collect(Collectors.joining(", "));
      add(
          chassis,
          "%s the tunnels between %s and at least %d other chassis (%s, …)"
              .formatted(fault, own, peers.size(), some),
          types);
    } else {
      peers.forEach(
          peer ->
              add(
                  chassis,
                  "%s the tunnel between %s and %s".formatted(fault, own, text(peer, types)),
                  types));
    }
  }

  private void add(UUID chassis, String what, Set<TunnelProtocol> types) {
    var ports = types.stream().map(TunnelProtocol::allowed).collect(Collectors.joining(" or "));
    problems.add(new Problem(impact, "Chassis", name(chassis), what + causes.formatted(ports)));
  }

  private String name(UUID chassis) {
    return snapshot.get(Chassis.class, chassis).map(Chassis::getName).orElse("");
  }

  /** Returns the protocols by which a chassis can send and receive. */
  static Set<TunnelProtocol> protocols(Snapshot snapshot, TunnelPlan plan, UUID chassis) {
    var protocols = new LinkedHashSet<TunnelProtocol>();
    for (var encap : snapshot.values(Encap.class, "chassis", chassis.toString()).toList()) {
      TunnelProtocol.parse(encap.getType())
          .filter(protocol -> TunnelType.SEPARATE.contains(protocol.type()))
          .ifPresent(protocols::add);
    }
    plan.of(chassis).entrySet().stream()
        .filter(port -> TunnelUse.of(port.getValue().getUse()) != TunnelUse.FAILED)
        .map(Map.Entry::getKey)
        .forEach(protocols::add);
    return protocols;
  }

  /** The name and tunnel addresses of a chassis; adds what its tunnels use to {@code types}. */
  private String text(UUID chassis, Set<TunnelProtocol> types) {
    var addresses = new TreeSet<String>();
    for (var encap : snapshot.values(Encap.class, "chassis", chassis.toString()).toList()) {
      addresses.add(encap.getIp());
    }
    var all = protocols(snapshot, plan, chassis);
    types.addAll(
        plan.wanted().filter(wanted -> isPreferred(chassis, wanted)).map(Set::of).orElse(all));
    return name(chassis) + " (" + String.join(", ", addresses) + ")";
  }

  private boolean isPreferred(UUID chassis, TunnelProtocol protocol) {
    var tunnel = plan.of(chassis).get(protocol);
    return tunnel != null && TunnelUse.of(tunnel.getUse()).isPreferred();
  }
}
