package io.heddle.feature.fabric;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.Routing;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.ChassisName;
import io.heddle.framework.topology.Underlay;
import io.heddle.framework.topology.Uplinks;
import io.heddle.model.host.Mtu;
import io.heddle.model.problem.Impact;
import io.heddle.v1.Chassis;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LogicalRouterPort;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Reports DHCP options and router advertisements that give VMs a larger MTU than the tunnels of
 * their switch carry. Switches with a physical network send their frames there, and are left out.
 */
public final class PromisedMtus implements Feature {
  private static final String TOO_LARGE =
      "%s is %d, but the tunnels of %s carry only %d bytes; set that, or set ovn-encap-mtu on the"
          + " hosts if the network between them carries more";

  /**
   * The narrowest tunnels of a switch.
   *
   * @param owner the chassis that they belong to, in words
   */
  private record Limit(int mtu, String owner) {}

  private static final Comparator<Limit> NARROWEST =
      Comparator.comparingInt(Limit::mtu).thenComparing(Limit::owner);

  private record HasTunnels() implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return network.all(Chassis.class).size() > 1;
    }
  }

  /** Only chassis with ports of the switch count. If there are none, the widest one does. */
  private record LimitOf(UUID logicalSwitch) implements Query<Optional<Limit>> {
    @Override
    public Optional<Limit> answer(Reads network) {
      if (!network.related(Uplinks.NETWORK_PORTS, logicalSwitch).isEmpty()) {
        return Optional.empty();
      }
      return network.related(BoundPorts.CHASSIS_OF, logicalSwitch).stream()
          .map(
              chassis ->
                  new Limit(
                      network.ask(new Underlay.MtuOf(chassis)),
                      "chassis " + network.ask(new ChassisName(chassis))))
          .min(NARROWEST)
          .or(() -> Optional.of(new Limit(widest(network), "all chassis")));
    }

    private static int widest(Reads network) {
      var carried = network.related(Underlay.CARRIED, new Domain.Once());
      return carried.isEmpty() ? Mtu.LARGEST : Collections.max(carried);
    }
  }

  /** The switches whose ports get their DHCPv4 options from a row. */
  private static final Relation<UUID, UUID> SWITCHES_WITH_OPTIONS =
      new Relation<>(
          "SWITCHES_WITH_OPTIONS",
          Topology.PORTS,
          (Optional<Topology.Port> found) ->
              found
                  .filter(port -> !port.dhcpv4Options().isEmpty())
                  .map(
                      port ->
                          List.of(
                              new Pair<>(
                                  UUID.fromString(port.dhcpv4Options()), port.logicalSwitch())))
                  .orElse(List.of()));

  @Override
  public List<Relation<?, ?>> relations() {
    return List.of(SWITCHES_WITH_OPTIONS);
  }

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(
            Domain.rows(DhcpOptions.class, row -> row.containsOptions("mtu")),
            PromisedMtus::checkDhcp),
        Rule.forEach(
            Domain.rows(LogicalRouterPort.class, row -> row.containsIpv6RaConfigs("mtu")),
            PromisedMtus::checkAdvertisements));
  }

  private static void checkDhcp(UUID options, Reads network, Emission.Sink out) {
    var row = network.get(DhcpOptions.class, options);
    var text = row.map(r -> r.getOptionsOrDefault("mtu", "")).orElse("");
    Supplier<Stream<UUID>> switches =
        () -> network.related(SWITCHES_WITH_OPTIONS, options).stream();
    fault("options:mtu", number(text).filter(mtu -> mtu <= Mtu.LARGEST), switches, network)
        .ifPresent(why -> out.problem(Impact.DEGRADED, "DhcpOptions", row.get().getCidr(), why));
  }

  private static void checkAdvertisements(UUID port, Reads network, Emission.Sink out) {
    var row = network.get(LogicalRouterPort.class, port).orElseThrow();
    var promised =
        number(row.getIpv6RaConfigsOrDefault("mtu", ""))
            .filter(mtu -> mtu >= Mtu.LEAST_IPV6 && row.containsIpv6RaConfigs("address_mode"));
    Supplier<Stream<UUID>> switches =
        () -> Routing.attached(row.getName(), network).map(Topology.Port::logicalSwitch).stream();
    fault("ipv6_ra_configs:mtu", promised, switches, network)
        .ifPresent(why -> out.problem(Impact.DEGRADED, "LogicalRouterPort", row.getName(), why));
  }

  private static Optional<String> fault(
      String key, Optional<Integer> promised, Supplier<Stream<UUID>> switches, Reads network) {
    return promised
        .filter(mtu -> network.ask(new HasTunnels()))
        .flatMap(
            mtu ->
                switches
                    .get()
                    .flatMap(logicalSwitch -> network.ask(new LimitOf(logicalSwitch)).stream())
                    .min(NARROWEST)
                    .filter(limit -> limit.mtu() < mtu)
                    .map(limit -> TOO_LARGE.formatted(key, mtu, limit.owner(), limit.mtu())));
  }

  /** Reads a number as DHCP options may have it; their own features report invalid ones. */
  private static Optional<Integer> number(String text) {
    if (text.isEmpty()) {
      return Optional.empty();
    }
    var word = text.strip().replaceAll("^\"(.*)\"$", "$1");
    if (word.matches("0[xX]\\p{XDigit}{1,7}")) {
      return Optional.of(Integer.decode(word));
    }
    return Optional.of(word).filter(w -> w.matches("[0-9]{1,9}")).map(Integer::parseInt);
  }
}
