package io.heddle.topology;

import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.model.gateway.ServedMachines;
import io.heddle.model.host.AdditionalClaim;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.PortQueue;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.net.PortAddresses;
import io.heddle.plan.Layer;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortBinding;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Queries about the network that several features share. Each answer contains only what its readers
 * use, so that a change of other columns does not run them again.
 */
public final class Topology {
  private Topology() {}

  /** Types of devices at the other end of a port. */
  public enum Behind {
    VM,
    ROUTER,
    SWITCH,
    /** A service that each chassis has for its own VMs, such as that for metadata. */
    LOCAL,
    /** A machine in a physical network, which has no interface of a chassis. */
    MACHINE,
    /** An address that several VMs share. */
    VIRTUAL,
    /** A physical network, which several chassis are connected to. */
    NETWORK;

    /** Whether the port belongs to VMs, so that at most one chassis has it. */
    public boolean ofVms() {
      return this == VM || this == VIRTUAL;
    }
  }

  /** What a switch does with frames for the MAC addresses in a port's row. */
  public enum Lookup {
    /** It sends them to the port. */
    PORT,
    /** It treats them like frames for unknown addresses ({@code force_fdb_lookup}). */
    LEARNED,
    /** It also sends copies to the ports for unknown addresses ({@code pkt_clone_type}). */
    CLONED
  }

  /**
   * The fields of a switch port that flows need.
   *
   * @param silent whether the switch does not reply to hosts that ask for the port's addresses,
   *     because its VM does so itself
   * @param flooded whether the port gets frames that go to all ports, or to unknown addresses
   * @param ofRouter whether the port leads to a router or its addresses include "router"
   * @param ofFunction whether its VM is a network function, which forwards the frames of others
   * @param learns whether the switch learns the addresses that its VM sends from
   * @param secured whether its row has port_security
   * @param carrier the port whose interface carries its frames; see {@link PortClaims#carrier}
   * @param tag the VLAN tag that its frames have there; 0 for none
   * @param requested where the port may be
   * @param groups its port groups
   * @param groupSet number of this set of groups; see {@link GroupSets}
   * @param vlans its VLANs, if its row restricts them
   * @param queued whether its row asks for a queue
   * @param mirrors the mirrors that copy its packets, in a fixed order
   * @param senderKey the number of its frames in VXLAN and GRE; 0 if it has none
   * @param containerZone its own zone, if it shares the interface of another port
   */
  public record Port(
      UUID uuid,
      String name,
      UUID logicalSwitch,
      int datapath,
      int key,
      long created,
      boolean enabled,
      boolean unknown,
      boolean silent,
      boolean flooded,
      boolean ofRouter,
      boolean ofFunction,
      boolean learns,
      Lookup lookup,
      Behind behind,
      boolean secured,
      String carrier,
      int tag,
      PortClaims.Requested requested,
      List<UUID> groups,
      long groupSet,
      Optional<PortVlans> vlans,
      boolean queued,
      List<UUID> mirrors,
      int senderKey,
      int containerZone) {
    public boolean router() {
      return behind == Behind.ROUTER;
    }

    /** Whether the port has only some VLANs of its switch; see {@link PortVlans}. */
    public boolean inVlans() {
      return vlans.isPresent() && vlans.get().applies();
    }
  }

  /**
   * The interface that a port is bound to.
   *
   * @param seenMac MAC address from which the VM sends, if it is known not to be one of the port's;
   *     otherwise empty
   * @param zone the interface's connection tracking zone; 0 if it has none
   * @param waiting see {@link AdditionalClaim}
   */
  public record Binding(
      UUID chassis, int chassisKey, int ofport, String seenMac, int zone, boolean waiting) {}

  /** The part of a switch on one chassis. */
  public record Site(UUID logicalSwitch, UUID chassis) {}

  public record PortOf(UUID uuid) implements Query<Optional<Port>> {
    private static final String FLOODED = "receive_multicast";
    private static final String SILENT = "disable_arp_nd_rsp";
    private static final String FUNCTION = "is-nf";
    private static final String LEARNS = "lsp_learn_fdb";

    @Override
    public Optional<Port> answer(Reads network) {
      return network
          .row(LogicalSwitchPort.class, uuid)
          .map(
              found -> {
                var row = found.as(LogicalSwitchPort.class);
                var owner = UUID.fromString(row.getLogicalSwitch());
                var behind = behind(row.getType());
                int datapath = network.ask(new DatapathKey(owner));
                boolean silent = row.getOptionsOrDefault(SILENT, "").equalsIgnoreCase("true");
                boolean function = row.getOptionsOrDefault(FUNCTION, "").equalsIgnoreCase("true");
                var groups = GroupSets.of(row);
                var vlans = PortVlans.of(row, behind == Behind.VM, network);
                boolean unknown =
                    PortAddresses.takesUnknown(row) || vlans.filter(PortVlans::applies).isPresent();
                return new Port(
                    uuid,
                    row.getName(),
                    owner,
                    datapath,
                    row.getTunnelKey(),
                    found.created(),
                    !row.hasEnabled() || row.getEnabled(),
                    unknown,
                    behind == Behind.VM
                        && (unknown || silent || network.ask(new PortVlans.Passes(owner))),
                    !function && !row.getOptionsOrDefault(FLOODED, "").equalsIgnoreCase("false"),
                    behind == Behind.ROUTER || row.getAddressesList().contains("router"),
                    function,
                    !function
                        && !row.getOptionsOrDefault(LEARNS, "").equalsIgnoreCase("false")
                        && !row.getOptionsOrDefault("lsp_learn_mac", "").equalsIgnoreCase("false"),
                    lookup(row),
                    behind,
                    row.getPortSecurityCount() > 0,
                    PortClaims.carrier(row),
                    row.getParentName().isEmpty() ? 0 : row.getTag(),
                    PortClaims.requested(row),
                    groups,
                    GroupSets.number(groups, behind.ofVms() ? 0 : datapath, network),
                    vlans,
                    PortQueue.isWanted(row),
                    mirrors(row),
                    row.getSenderKey(),
                    row.getContainerZone());
              });
    }

    private static Lookup lookup(LogicalSwitchPort row) {
      if (row.getOptionsCount() == 0 || !row.getType().isEmpty()) {
        return Lookup.PORT;
      }
      if (row.getOptionsOrDefault("force_fdb_lookup", "").equalsIgnoreCase("true")
          && PortAddresses.takesUnknown(row)) {
        return Lookup.LEARNED;
      }
      return row.getOptionsOrDefault("pkt_clone_type", "").equalsIgnoreCase("mc_unknown")
          ? Lookup.CLONED
          : Lookup.PORT;
    }

    private static List<UUID> mirrors(LogicalSwitchPort row) {
      return row.getMirrorRulesCount() == 0
          ? List.of()
          : row.getMirrorRulesList().stream().distinct().map(UUID::fromString).sorted().toList();
    }

    private static Behind behind(String type) {
      return switch (type) {
        case "router" -> Behind.ROUTER;
        case "switch" -> Behind.SWITCH;
        case "localport" -> Behind.LOCAL;
        case ServedMachines.TYPE -> Behind.MACHINE;
        case VirtualPort.TYPE -> Behind.VIRTUAL;
        case ProviderPort.LOCALNET -> Behind.NETWORK;
        default -> Behind.VM;
      };
    }
  }

  public static final Facts<UUID, Optional<Port>> PORTS =
      new Facts<>(Domain.rows(LogicalSwitchPort.class), PortOf::new);

  /** Ports that refer to a router, each mapped to itself. */
  public static final Relation<UUID, UUID> ROUTER_ENDS = ends("ROUTER_ENDS", Port::ofRouter);

  /** Ports of type "switch", each mapped to itself. */
  static final Relation<UUID, UUID> SWITCH_ENDS =
      ends("SWITCH_ENDS", port -> port.behind() == Behind.SWITCH);

  /** Ports that lead to physical networks, each mapped to itself. */
  public static final Relation<UUID, UUID> NETWORK_ENDS =
      ends("NETWORK_ENDS", port -> port.behind() == Behind.NETWORK && port.enabled());

  /** Ports of a switch that each chassis has for itself, normally one or none. */
  public static final Relation<UUID, UUID> LOCAL_PORTS =
      new Relation<>("LOCAL_PORTS", PORTS, port -> port.map(Topology::local).orElse(List.of()));

  private static Collection<Pair<UUID, UUID>> local(Port port) {
    boolean local = port.behind() == Behind.LOCAL && port.enabled();
    return local ? List.of(new Pair<>(port.logicalSwitch(), port.uuid())) : List.of();
  }

  /** Switches that have ports, each mapped to itself. */
  public static final Relation<UUID, UUID> USED_SWITCHES =
      new Relation<>(
          "USED_SWITCHES",
          PORTS,
          (Optional<Port> port) -> port.map(p -> itself(p.logicalSwitch())).orElse(List.of()));

  /** Ports of machines in physical networks, each mapped to itself. */
  public static final Relation<UUID, UUID> MACHINE_ENDS =
      ends("MACHINE_ENDS", port -> port.behind() == Behind.MACHINE && port.enabled());

  /** Creates a relation of some ports, each mapped to itself. It runs no query of its own. */
  public static Relation<UUID, UUID> ends(String name, Predicate<Port> are) {
    Function<Optional<Port>, Collection<Pair<UUID, UUID>>> pairs =
        port -> port.filter(are).map(p -> itself(p.uuid())).orElse(List.of());
    return new Relation<>(name, PORTS, pairs);
  }

  private static Collection<Pair<UUID, UUID>> itself(UUID port) {
    return List.of(new Pair<>(port, port));
  }

  public record DatapathKey(UUID logicalSwitch) implements Query<Integer> {
    @Override
    public Integer answer(Reads network) {
      return network.get(LogicalSwitch.class, logicalSwitch).orElseThrow().getTunnelKey();
    }
  }

  /** Whether a switch or router has a VNI. It may have requested one that is meant for ports. */
  public static boolean isDatapathKey(int key, Reads network) {
    return Stream.of(LogicalSwitch.class, LogicalRouter.class)
        .anyMatch(type -> !network.index(type, "tunnel_key", "" + key).isEmpty());
  }

  public record ChassisKey(UUID chassis) implements Query<Integer> {
    @Override
    public Integer answer(Reads network) {
      return network.get(Chassis.class, chassis).orElseThrow().getChassisKey();
    }
  }

  public record ChassisName(UUID chassis) implements Query<String> {
    @Override
    public String answer(Reads network) {
      return network.get(Chassis.class, chassis).orElseThrow().getName();
    }
  }

  /**
   * Capabilities of a chassis' datapath.
   *
   * @param capabilities capabilities that flows may rely on
   * @param missing capabilities that the host has reported as missing
   * @param userspace whether it is Open vSwitch's userspace datapath
   */
  public record Abilities(
      Set<DatapathCapability> capabilities, Set<DatapathCapability> missing, boolean userspace) {}

  public record AbilitiesOf(UUID chassis) implements Query<Abilities> {
    @Override
    public Abilities answer(Reads network) {
      var row = network.get(Chassis.class, chassis).orElseThrow();
      return new Abilities(
          select(c -> c.of(row)), select(c -> c.reportedMissing(row)), isUserspace(row));
    }

    static boolean isUserspace(Chassis row) {
      return row.getOtherConfigOrDefault("datapath-type", "").equals("netdev");
    }

    private static Set<DatapathCapability> select(Predicate<DatapathCapability> are) {
      return Arrays.stream(DatapathCapability.values())
          .filter(are)
          .collect(Collectors.toUnmodifiableSet());
    }
  }

  /** Chassis whose hosts have reported that their datapath lacks a capability. */
  private static final Relation<DatapathCapability, UUID> LACKING =
      new Relation<>(
          "LACKING",
          Chassis.class,
          (uuid, network) ->
              network.ask(new AbilitiesOf(uuid)).missing().stream()
                  .map(capability -> new Pair<>(capability, uuid))
                  .toList());

  /** Whether any chassis has reported that its datapath lacks a capability. */
  public record AnyLacks(DatapathCapability capability) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !network.related(LACKING, capability).isEmpty();
    }
  }

  /**
   * A port that can send and receive: it exists, is enabled and is bound.
   *
   * @param others its interfaces on further chassis; see {@link AdditionalClaim}
   */
  public record Placed(Port port, Binding binding, List<Binding> others) {
    /** The port at each of its interfaces. */
    public List<Placed> each() {
      return others.isEmpty()
          ? List.of(this)
          : Stream.concat(Stream.of(binding), others.stream())
              .map(one -> new Placed(port, one, List.of()))
              .toList();
    }

    /** The layers for flows that each chassis with an interface of the port needs. */
    public List<Layer> hosts() {
      return each().stream().<Layer>map(one -> new Layer.Host(one.binding.chassis())).toList();
    }
  }

  /**
   * Where a port is bound, if anywhere.
   *
   * @param contested the port, if further interfaces claim it
   */
  public record Whereabouts(Optional<Placed> placed, Optional<UUID> contested) {
    private static final Whereabouts NOWHERE = new Whereabouts(Optional.empty(), Optional.empty());
  }

  public record WhereaboutsOf(UUID port) implements Query<Whereabouts> {
    @Override
    public Whereabouts answer(Reads network) {
      var row = network.ask(new PortOf(port)).orElseThrow();
      if (!bound(row.behind())) {
        return Whereabouts.NOWHERE;
      }
      var claims = PortClaims.of(row.name(), row.carrier(), row.requested(), network);
      var holder = claims.holder();
      if (holder.isEmpty() && !claims.contested()) {
        return Whereabouts.NOWHERE;
      }
      var placed = holder.flatMap(claim -> placed(row, claim.as(PortBinding.class), network));
      boolean contested =
          claims.contested() || placed.filter(at -> !at.others().isEmpty()).isPresent();
      return new Whereabouts(placed, contested ? Optional.of(port) : Optional.empty());
    }

    /** Whether an interface of one chassis can have the port. */
    private static boolean bound(Behind behind) {
      return switch (behind) {
        case NETWORK, LOCAL, MACHINE, VIRTUAL -> false;
        case VM, ROUTER, SWITCH -> true;
      };
    }

    private static Optional<Placed> placed(Port port, PortBinding claim, Reads network) {
      boolean untagged = !port.carrier().equals(port.name()) && port.tag() == 0;
      if (!port.enabled() || port.behind() != Behind.VM || untagged) {
        return Optional.empty();
      }
      var others =
          AdditionalClaim.of(port.name(), port.carrier(), port.requested(), network).stream()
              .map(other -> binding(other.claim(), other.waiting(), network))
              .toList();
      return Optional.of(
          new Placed(port, binding(claim, false, network), others.isEmpty() ? List.of() : others));
    }

    private static Binding binding(PortBinding claim, boolean waiting, Reads network) {
      var chassis = UUID.fromString(claim.getChassis());
      int key = network.ask(new ChassisKey(chassis));
      return new Binding(
          chassis, key, claim.getOfport(), claim.getSeenMac(), claim.getCtZone(), waiting);
    }
  }

  public static final Facts<UUID, Whereabouts> WHEREABOUTS =
      new Facts<>(Domain.rows(LogicalSwitchPort.class), WhereaboutsOf::new);

  /** Ports that further interfaces claim besides the one that has them, each mapped to itself. */
  public static final Relation<UUID, UUID> CONTESTED_PORTS =
      new Relation<>(
          "CONTESTED_PORTS",
          WHEREABOUTS,
          (Whereabouts port) -> port.contested().map(Topology::itself).orElse(List.of()));

  /** Placed ports, each mapped to itself. */
  public static final Relation<UUID, UUID> PLACED_PORTS =
      ofPlacedPorts("PLACED_PORTS", p -> itself(p.port().uuid()));

  /** Placed ports of a switch on a chassis. */
  public static final Relation<Site, UUID> PORTS_AT =
      ofInterfaces("PORTS_AT", p -> List.of(new Pair<>(site(p), p.port().uuid())));

  /** Placed ports of a switch on a chassis that accept frames for unknown addresses. */
  public static final Relation<Site, UUID> UNKNOWN_PORTS_AT =
      ofInterfaces(
          "UNKNOWN_PORTS_AT",
          p -> p.port().unknown() ? List.of(new Pair<>(site(p), p.port().uuid())) : List.of());

  /** Placed ports that accept frames for unknown addresses, each mapped to itself. */
  public static final Relation<UUID, UUID> UNKNOWN_PORTS =
      ofPlacedPorts("UNKNOWN_PORTS", p -> p.port().unknown() ? itself(p.port().uuid()) : List.of());

  /** Chassis with placed ports of a switch. */
  public static final Relation<UUID, UUID> CHASSIS_OF =
      ofInterfaces(
          "CHASSIS_OF", p -> List.of(new Pair<>(p.port().logicalSwitch(), p.binding().chassis())));

  /** Chassis with ports of a switch that accept frames for unknown addresses. */
  public static final Relation<UUID, UUID> UNKNOWN_CHASSIS_OF =
      ofInterfaces(
          "UNKNOWN_CHASSIS_OF",
          p ->
              p.port().unknown()
                  ? List.of(new Pair<>(p.port().logicalSwitch(), p.binding().chassis()))
                  : List.of());

  /** Switches with placed ports on a chassis. */
  public static final Relation<UUID, UUID> SWITCHES_OF =
      ofInterfaces(
          "SWITCHES_OF", p -> List.of(new Pair<>(p.binding().chassis(), p.port().logicalSwitch())));

  /** Each after those that it reads. */
  static final List<Relation<?, ?>> RELATIONS =
      List.of(
          ROUTER_ENDS,
          SWITCH_ENDS,
          NETWORK_ENDS,
          LOCAL_PORTS,
          USED_SWITCHES,
          MACHINE_ENDS,
          LACKING,
          CONTESTED_PORTS,
          PLACED_PORTS,
          PORTS_AT,
          UNKNOWN_PORTS_AT,
          UNKNOWN_PORTS,
          CHASSIS_OF,
          UNKNOWN_CHASSIS_OF,
          SWITCHES_OF);

  private static Site site(Placed placed) {
    return new Site(placed.port().logicalSwitch(), placed.binding().chassis());
  }

  private static <K, V> Relation<K, V> ofInterfaces(
      String name, Function<Placed, Collection<Pair<K, V>>> pairs) {
    return ofPlacedPorts(
        name,
        port ->
            port.others().isEmpty()
                ? pairs.apply(port)
                : port.each().stream().flatMap(one -> pairs.apply(one).stream()).toList());
  }

  private static <K, V> Relation<K, V> ofPlacedPorts(
      String name, Function<Placed, Collection<Pair<K, V>>> pairs) {
    return new Relation<>(
        name, WHEREABOUTS, (Whereabouts port) -> port.placed().map(pairs).orElse(List.of()));
  }
}
