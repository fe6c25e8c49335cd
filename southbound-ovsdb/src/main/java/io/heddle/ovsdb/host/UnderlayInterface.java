package io.heddle.ovsdb.host;

import io.heddle.model.host.Mtu;
import io.heddle.model.host.RemoteChassis;
import io.heddle.model.net.TunnelProtocol;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostRows.Bridge;
import io.heddle.ovsdb.host.HostRows.Interface;
import io.heddle.ovsdb.wire.RowValues;
import io.heddle.v1.Encap;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Finds the MTU of a host's underlay where ovn-encap-mtu is not set. Open vSwitch reports the
 * interface by which each tunnel leaves, and the MTU of the interfaces in its own bridges.
 */
final class UnderlayInterface {
  /**
   * The option of an Encap row that names this interface. Ports that lead to all hosts report none,
   * so it must outlast the other tunnels.
   */
  private static final String OPTION = "mtu_interface";

  private static final Pattern NAME = Pattern.compile("[\\w.-]{1,64}");

  private static final String MARK_VALUE = "underlay";
  private static final String PORT = "heddle-underlay";

  /**
   * A tunnel to the host's own address. It carries nothing, but Open vSwitch reports the interface
   * with that address for it.
   */
  private record Gauge(String type, Map<String, String> options) implements MarkedPorts.Wanted {
    @Override
    public boolean is(Interface row) {
      return row.type().equals(type) && row.options().equals(options);
    }

    @Override
    public RowValues columns() {
      return RowValues.of().with("type", type).with("options", options);
    }
  }

  private UnderlayInterface() {}

  /**
   * Returns the edits for the port that finds the interface on a host with shared ports. It is of
   * use only without ovn-encap-mtu, and if there is a further bridge.
   *
   * @param shared the protocol of one of these ports; empty on other hosts
   */
  static List<HostEdit> edits(
      Optional<TunnelProtocol> shared,
      Encap own,
      JoinRequest request,
      HostState host,
      Bridge bridge) {
    var wanted = new HashMap<String, Gauge>();
    boolean set = request.encap().filter(encap -> encap.mtu().isPresent()).isPresent();
    if (shared.isPresent() && !set && host.bridges().size() > 1) {
      var options = new HashMap<>(shared.get().options());
      options.put(TunnelOptions.REMOTE_IP, own.getIp());
      wanted.put(PORT, new Gauge(shared.get().interfaceType(own.getIp().contains(":")), options));
    }
    return MarkedPorts.edits(MARK_VALUE, wanted, host, bridge, (gauge, row) -> {});
  }

  /**
   * Returns the options for the host's Encap rows; none if Open vSwitch does not know the MTU,
   * which probes then find. The interface of most tunnels counts, so that one host with a wrong
   * address does not change the MTU of the others.
   *
   * @param stored the options that these rows have
   */
  static Map<String, String> options(HostState host, Map<String, String> stored) {
    Predicate<String> known =
        name -> host.interfaceNamed(name).filter(row -> row.mtu().isPresent()).isPresent();
    Function<String, Integer> mtu =
        name ->
            Math.max(
                Mtu.LEAST_UNDERLAY,
                Math.min(
                    Mtu.LARGEST,
                    host.interfaceNamed(name)
                        .map(row -> row.mtu().orElse(Mtu.USUAL_UNDERLAY))
                        .orElse(Mtu.USUAL_UNDERLAY)));
    var tunnels =
        host.bridges()
            .values()
            .toJavaStream()
            .flatMap(bridge -> host.infrastructureOf(bridge).stream())
            .filter(
                port ->
                    port.externalIds().containsKey(TunnelMesh.CHASSIS_MARK)
                        || port.name().equals(PORT))
            .flatMap(port -> host.interfacesOf(port).stream())
            .map(Interface::egress)
            .filter(name -> NAME.matcher(name).matches())
            .collect(Collectors.groupingBy(name -> name, Collectors.counting()));
    return tunnels.keySet().stream()
        .max(
            Comparator.<String>comparingLong(tunnels::get).thenComparing(mtu).thenComparing(n -> n))
        .or(() -> Optional.ofNullable(stored.get(OPTION)))
        .filter(name -> mtu.apply(name) != Mtu.USUAL_UNDERLAY || known.test(name))
        .map(name -> Map.of(Mtu.OPTION, String.valueOf(mtu.apply(name)), OPTION, name))
        .orElse(Map.of());
  }

  /**
   * Returns the option with the result of probes, for a host that reports no MTU. Until its first
   * probes, it has that of another such host. So a new host changes no flows of the others, and its
   * VMs learn no MTU that is too small.
   */
  static Map<String, String> probed(UUID chassis, Snapshot snapshot) {
    return TunnelMesh.encaps(snapshot, chassis)
        .filter(Mtu::isProbed)
        .findFirst()
        .or(
            () ->
                snapshot
                    .values(Encap.class)
                    .filter(Mtu::isProbed)
                    .filter(
                        other -> !RemoteChassis.is(UUID.fromString(other.getChassis()), snapshot))
                    .findFirst())
        .filter(encap -> encap.containsOptions(Mtu.PROBED))
        .map(encap -> Map.of(Mtu.PROBED, encap.getOptionsOrThrow(Mtu.PROBED)))
        .orElse(Map.of());
  }
}
