package io.heddle.framework.topology;

import com.google.common.collect.Sets;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.model.allocation.AddressClaims;
import io.heddle.model.gateway.ServedMachines;
import io.heddle.model.host.PortClaims;
import io.heddle.model.host.PortQueue;
import io.heddle.model.host.ProviderPort;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.net.PortAddresses;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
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
   * @param groupSet what packets carry about these groups
   * @param vlans its VLANs, if its row restricts them
   * @param queued whether its row asks for a queue
   * @param mirrors the mirrors that copy its packets, in a fixed order
   * @param senderKey the number of its frames in VXLAN and GRE; 0 if it has none
   * @param containerZone its own zone, if it shares the interface of another port
   * @param dhcpv4Options the reference to that row; empty for none
   * @param dhcpv6 whether it has options for DHCPv6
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
      GroupSet groupSet,
      Optional<PortVlans> vlans,
      boolean queued,
      List<UUID> mirrors,
      int senderKey,
      int containerZone,
      String dhcpv4Options,
      boolean dhcpv6) {
    public boolean router() {
      return behind == Behind.ROUTER;
    }

    /** Whether the port has only some VLANs of its switch; see {@link PortVlans}. */
    public boolean inVlans() {
      return vlans.isPresent() && vlans.get().applies();
    }
  }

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
                var options = row.getOptionsMap();
                int datapath = network.ask(new DatapathKey(owner));
                boolean silent = options.getOrDefault(SILENT, "").equalsIgnoreCase("true");
                boolean function = options.getOrDefault(FUNCTION, "").equalsIgnoreCase("true");
                var groups = GroupSets.of(row);
                var vlans =
                    options.isEmpty()
                        ? Optional.<PortVlans>empty()
                        : PortVlans.of(row, behind == Behind.VM, network);
                boolean unknown =
                    PortAddresses.takesUnknown(row) || vlans.filter(PortVlans::applies).isPresent();
                return new Port(
                    uuid,
                    row.getName(),
                    owner,
                    datapath,
                    row.getTunnelKey(),
                    AddressClaims.since(found),
                    !row.hasEnabled() || row.getEnabled(),
                    unknown,
                    behind == Behind.VM
                        && (unknown || silent || network.ask(new PortVlans.Passes(owner))),
                    !function && !options.getOrDefault(FLOODED, "").equalsIgnoreCase("false"),
                    behind == Behind.ROUTER || row.getAddressesList().contains("router"),
                    function,
                    !function
                        && !options.getOrDefault(LEARNS, "").equalsIgnoreCase("false")
                        && !options.getOrDefault("lsp_learn_mac", "").equalsIgnoreCase("false"),
                    options.isEmpty() ? Lookup.PORT : lookup(row),
                    behind,
                    row.getPortSecurityCount() > 0,
                    PortClaims.carrier(row),
                    row.getParentName().isEmpty() ? 0 : row.getTag(),
                    options.isEmpty() && row.getType().isEmpty()
                        ? PortClaims.Requested.ANYWHERE
                        : PortClaims.requested(row),
                    groups,
                    GroupSets.set(groups, behind.ofVms() ? 0 : datapath, network),
                    vlans,
                    !options.isEmpty() && PortQueue.isWanted(row),
                    mirrors(row),
                    row.getSenderKey(),
                    row.getContainerZone(),
                    row.getDhcpv4Options(),
                    row.hasDhcpv6Options());
              });
    }

    private static Lookup lookup(LogicalSwitchPort row) {
      if (!row.getType().isEmpty()) {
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

    /** A capture is a mirror with the controller as its sink. */
    private static List<UUID> mirrors(LogicalSwitchPort row) {
      return row.getMirrorRulesCount() == 0 && !row.hasCapture()
          ? List.of()
          : Stream.concat(row.getMirrorRulesList().stream(), Stream.of(row.getCapture()))
              .filter(uuid -> !uuid.isEmpty())
              .distinct()
              .map(UUID::fromString)
              .sorted()
              .toList();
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

  /** Ports that refer to a router. */
  public static final Domain<UUID> ROUTER_ENDS = ports(Port::ofRouter);

  /** Ports of type "switch". */
  static final Domain<UUID> SWITCH_ENDS = ports(port -> port.behind() == Behind.SWITCH);

  /** Ports that lead to physical networks. */
  public static final Domain<UUID> NETWORK_ENDS =
      ports(port -> port.behind() == Behind.NETWORK && port.enabled());

  /** The same by switch; {@link Uplinks} publishes and lists it. */
  static final Relation<UUID, UUID> NETWORK_PORTS =
      new Relation<>(
          "NETWORK_PORTS",
          NETWORK_ENDS,
          (uuid, network) ->
              List.of(
                  new Pair<>(network.ask(new PortOf(uuid)).orElseThrow().logicalSwitch(), uuid)));

  /** Ports of a switch that each chassis has for itself, normally one or none. */
  public static final Relation<UUID, UUID> LOCAL_PORTS =
      new Relation<>("LOCAL_PORTS", PORTS, port -> port.map(Topology::local).orElse(List.of()));

  private static Collection<Pair<UUID, UUID>> local(Port port) {
    boolean local = port.behind() == Behind.LOCAL && port.enabled();
    return local ? List.of(new Pair<>(port.logicalSwitch(), port.uuid())) : List.of();
  }

  /** All ports of a switch. */
  public static final Relation<UUID, UUID> PORTS_IN =
      new Relation<>(
          "PORTS_IN",
          PORTS,
          (Optional<Port> port) ->
              port.map(p -> List.of(new Pair<>(p.logicalSwitch(), p.uuid()))).orElse(List.of()));

  /** Ports of machines in physical networks. */
  public static final Domain<UUID> MACHINE_ENDS =
      ports(port -> port.behind() == Behind.MACHINE && port.enabled());

  /** Some ports of switches. */
  public static Domain<UUID> ports(Predicate<Port> are) {
    return Domain.of(PORTS, port -> port.filter(are).map(Port::uuid));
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
      var selected = EnumSet.allOf(DatapathCapability.class);
      selected.removeIf(are.negate());
      return Sets.immutableEnumSet(selected);
    }
  }

  /** Chassis whose hosts have reported that their datapath lacks a capability. */
  private static final Relation<DatapathCapability, UUID> LACKING =
      Relation.toSubjects(
          "LACKING",
          Domain.rows(Chassis.class),
          (uuid, network) -> network.ask(new AbilitiesOf(uuid)).missing().stream());

  /** Whether any chassis has reported that its datapath lacks a capability. */
  public record AnyLacks(DatapathCapability capability) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return !network.related(LACKING, capability).isEmpty();
    }
  }

  /** Each after those that it reads. */
  static final List<Relation<?, ?>> RELATIONS = List.of(LOCAL_PORTS, PORTS_IN, LACKING);
}
