package io.heddle.feature.evpn;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.gateway.Gateways;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts.Site;
import io.heddle.framework.topology.ConnectedDatapaths;
import io.heddle.framework.topology.EvpnSwitches;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Remotes;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Underlay;
import io.heddle.model.bgp.AddressFamily;
import io.heddle.model.bgp.Announcement;
import io.heddle.model.bgp.Attributes;
import io.heddle.model.bgp.EvpnCommunities;
import io.heddle.model.bgp.EvpnHost;
import io.heddle.model.bgp.EvpnLimits;
import io.heddle.model.bgp.EvpnNlri;
import io.heddle.model.bgp.EvpnSwitch;
import io.heddle.model.net.Address;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.Chassis;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.stream.Stream;

/** The hosts as VTEPs. Each host with the flows of a switch is one in the switch's VNI. */
final class OwnVteps {
  private OwnVteps() {}

  /** The flows with addresses of VTEPs, for the hosts of a switch. */
  private static final Relation<UUID, Layer> LAYERS =
      Presence.SWITCH_LAYERS.part(
          new Relation<>(
              "LAYERS_OF_EVPN_SWITCHES",
              Domain.keys(EvpnSwitches.CONNECTED),
              (uuid, network) -> List.of(new Pair<>(uuid, new Layer.Vteps(uuid)))));

  /** No host has the machines of the fabric, so each one that routes to them needs the switch. */
  private static final Relation<Layer, UUID> IN_DOMAINS =
      Presence.DOMAIN_SWITCHES.part(
          new Relation<>(
              "EVPN_SWITCHES_OF_DOMAINS",
              Domain.keys(EvpnSwitches.CONNECTED),
              (uuid, network) ->
                  List.of(new Pair<>(network.ask(new ConnectedDatapaths.DomainOf(uuid)), uuid))));

  private record Any() implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !network.related(EvpnSwitches.ALL, new Domain.Once()).isEmpty();
    }
  }

  /** The switches in which a host is a VTEP. */
  static final Relation<UUID, UUID> SWITCHES_AT =
      new Relation<>("EVPN_SWITCHES_AT", Chassis.class, OwnVteps::switches);

  private static List<Pair<UUID, UUID>> switches(UUID chassis, Reads network) {
    if (!network.ask(new Any())
        || Remotes.isRemote(chassis, network)
        || network.ask(new Underlay.Addresses(chassis)).isEmpty()) {
      return List.of();
    }
    return network.related(Presence.VTEPS, chassis).stream()
        .map(layer -> new Pair<>(chassis, layer.logicalSwitch()))
        .toList();
  }

  /** The same as pairs, each mapped to its chassis. */
  static final Relation<Site, UUID> SITES =
      Relation.toSubjects(
          "EVPN_SITES",
          Domain.keys(SWITCHES_AT),
          (chassis, network) ->
              network.related(SWITCHES_AT, chassis).stream().map(uuid -> new Site(uuid, chassis)));

  private static final Relation<UUID, UUID> HOSTS =
      new Relation<>(
          "EVPN_HOSTS",
          Domain.keys(SITES),
          (site, network) -> List.of(new Pair<>(site.logicalSwitch(), site.chassis())));

  static final List<Relation<?, ?>> EXPORTS = List.of(LAYERS, IN_DOMAINS);
  static final List<Relation<?, ?>> RELATIONS = List.of(SWITCHES_AT, SITES, HOSTS);

  record SettingsOf(UUID chassis) implements Query<EvpnHost> {
    @Override
    public EvpnHost answer(Reads network) {
      return EvpnHost.of(network.get(Chassis.class, chassis).orElseThrow());
    }
  }

  /** The AS number in route targets: the least of the peers with EVPN. Empty without any. */
  record LocalAs() implements Query<Optional<Long>> {
    @Override
    public Optional<Long> answer(Reads network) {
      return network
          .values(BgpPeer.class)
          .filter(
              peer ->
                  peer.getFamiliesList().contains(AddressFamily.EVPN.text())
                      && peer.getVrf().isEmpty())
          .map(peer -> Integer.toUnsignedLong(peer.getLocalAs()))
          .min(Comparator.naturalOrder());
    }
  }

  /**
   * One host in one VNI.
   *
   * @param communities those that all its routes have
   */
  record Own(Address address, int vni, long distinguisher, List<Long> communities) {
    Attributes attributes(List<Long> further) {
      return Attributes.via(address)
          .withExtendedCommunities(Stream.concat(communities.stream(), further.stream()).toList());
    }

    Announcement route(EvpnNlri nlri, List<Long> further, String source) {
      return new Announcement("", nlri, attributes(further), source);
    }
  }

  /** Empty if the host is no VTEP of the switch. */
  record OwnAt(Site site) implements Query<Optional<Own>> {
    @Override
    public Optional<Own> answer(Reads network) {
      return EvpnSwitches.of(site.logicalSwitch(), network)
          .filter(settings -> !network.related(SITES, site).isEmpty())
          .map(settings -> own(settings, network));
    }

    private Own own(EvpnSwitch settings, Reads network) {
      var ip = network.ask(new Underlay.Addresses(site.chassis())).get(0);
      var tunnels = new Address(ip.bits(), ip.high(), ip.low());
      int vni = settings.vni();
      var address =
          network.ask(new SettingsOf(site.chassis())).address(OptionalInt.of(vni), tunnels);
      var communities = new ArrayList<>(settings.targets(network.ask(new LocalAs()).orElse(0L)));
      if (settings.targets().isEmpty()) {
        communities.addAll(network.ask(new Vteps.DialectOf(site.logicalSwitch())).targets());
      }
      communities.add(EvpnCommunities.VXLAN);
      int key = network.ask(new Topology.ChassisKey(site.chassis()));
      return new Own(
          address, vni, EvpnNlri.distinguisher(address, key, vni), List.copyOf(communities));
    }
  }

  /**
   * The hosts to which the fabric should send the packets for a router's port: its active gateway,
   * or some of the hosts if each has the port.
   */
  record EntrancesOf(UUID routerPort, UUID logicalSwitch) implements Query<List<UUID>> {
    @Override
    public List<UUID> answer(Reads network) {
      if (network.ask(new Gateways.PlaceOf(routerPort)).everywhere()) {
        return network.ask(new FirstHosts(logicalSwitch));
      }
      return network.ask(new Gateways.Active(routerPort)).stream()
          .filter(chassis -> !network.ask(new Gateways.Failed(chassis)))
          .toList();
    }
  }

  private record FirstHosts(UUID logicalSwitch) implements Query<List<UUID>> {
    @Override
    public List<UUID> answer(Reads network) {
      var hosts =
          network.related(HOSTS, logicalSwitch).stream()
              .filter(chassis -> !network.ask(new Gateways.Failed(chassis)))
              .sorted(
                  Comparator.comparingInt(chassis -> network.ask(new Topology.ChassisKey(chassis))))
              .toList();
      var staying =
          hosts.stream().filter(chassis -> !network.ask(new Gateways.Drained(chassis))).toList();
      return (staying.isEmpty() ? hosts : staying).stream().limit(EvpnLimits.ENTRANCES).toList();
    }
  }
}
