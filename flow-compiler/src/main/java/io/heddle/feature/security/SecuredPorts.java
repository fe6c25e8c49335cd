package io.heddle.feature.security;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Topology;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortSecurity;
import io.heddle.model.net.PortSecurity.MacPrefix;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.Quoted;
import io.heddle.model.schema.ModelLimits;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Ports with port security, and the addresses that their VMs may use. Each valid element of a row's
 * port_security permits more. If no element is valid, the VM may use no address; OVN would let it
 * use any.
 */
public final class SecuredPorts {
  private static final int MAC_BITS = 48;

  /** First half of IPv6 link-local addresses (RFC 4291 section 2.5.6). */
  private static final long LINK_LOCAL = 0xfe80_0000_0000_0000L;

  /** Limit on the characters of an element: 4,000 IPv4 addresses, or 1,600 of IPv6. */
  private static final int LENGTH = 65_536;

  /** Switches with ports that have port_security, each mapped to itself. */
  public static final Relation<UUID, UUID> SECURED_IN =
      new Relation<>(
          "SECURED_IN",
          Topology.PORTS,
          (Optional<Port> port) ->
              port.filter(Port::secured)
                  .map(one -> List.of(new Pair<>(one.logicalSwitch(), one.logicalSwitch())))
                  .orElse(List.of()));

  private SecuredPorts() {}

  /** The stage that frames from a port enter first. */
  public static Stage entrance(Port port, Reads network) {
    return (port.secured() && isUsual(port.uuid(), network)) || rules(network, port).isPresent()
        ? Stage.PORT_SECURITY
        : Stage.SWITCH_ADMISSION;
  }

  /** One MAC address, or all that begin with the same bits. */
  public record Macs(Bits address, Bits mask, Network linkLocal) {
    private static Macs of(MacPrefix macs) {
      var ip = Address.eui64(LINK_LOCAL, Address.mac(macs.address()));
      int length = ip.bits() - MAC_BITS + macs.length();
      return new Macs(Bits.of(macs.address()), Bits.of(macs.mask()), new Network(ip, length));
    }

    /** Restricts a match to packets that have such an address in a field. */
    public Match in(Field field, Match others) {
      return others.and(field, address, mask);
    }
  }

  /**
   * An IP address with the prefix length of its network. It stands for the whole network if its
   * host bits are 0, and otherwise for itself.
   */
  public record Network(Address address, int length) {
    private static Network of(Prefix prefix) {
      return new Network(prefix.address(), prefix.length());
    }

    public Family family() {
      return Family.of(address);
    }

    private boolean whole() {
      return address.network(length).equals(address);
    }

    /** Restricts a match, which must require the field's header, to packets with such addresses. */
    public Match in(Field field, Match others) {
      var mask = Family.of(address).mask(whole() ? length : family().width());
      return mask.isZero() ? others : others.and(field, Bits.of(address), mask);
    }

    /** The broadcast address of the IPv4 network, if this is one address in it. */
    public Optional<Network> broadcast() {
      if (whole() || family() != Family.IPV4) {
        return Optional.empty();
      }
      var last = Bits.of(address).or(Bits.ones(family().width() - length));
      return Optional.of(new Network(family().address(last), family().width()));
    }
  }

  /**
   * MAC addresses of a VM.
   *
   * @param networks IP addresses with which the VM may use them; empty if it may use any
   */
  public record Station(Macs macs, List<Network> networks) {
    /** Whether the VM may send and receive any packets with these addresses. */
    public boolean free() {
      return networks.isEmpty();
    }

    /** Whether the VM may send and receive packets of an IP version with these addresses. */
    public boolean uses(Family family) {
      return free() || networks.stream().anyMatch(network -> network.family() == family);
    }
  }

  /**
   * ARP messages (IPv4) or neighbour discovery messages (IPv6).
   *
   * @param source where the frames come from
   * @param macs MAC addresses that the messages contain
   */
  public record Messages(Macs source, Macs macs, Family family) {}

  /**
   * What a VM may announce.
   *
   * @param networks IP addresses that the messages may be about; empty if they may be about any
   */
  public record Announcement(Messages messages, List<Network> networks) {}

  /**
   * The port security of one port.
   *
   * @param enforced whether it has any element that is not blank
   * @param faults what is wrong with the elements that permit nothing
   */
  public record Rules(
      boolean enforced,
      List<Station> stations,
      List<Announcement> announcements,
      List<String> faults) {}

  private record RulesOf(UUID port) implements Query<Rules> {
    @Override
    public Rules answer(Reads network) {
      var row = network.get(LogicalSwitchPort.class, port).orElseThrow();
      var permitted = new Permitted();
      var faults = read(row, permitted::add);
      return permitted.rules(!row.getPortSecurityList().stream().allMatch(String::isBlank), faults);
    }

    /** Passes the valid elements on, and returns the faults of the others. */
    private static List<String> read(LogicalSwitchPort row, Consumer<PortSecurity> valid) {
      var faults = new ArrayList<String>();
      var texts = new ArrayList<>(row.getPortSecurityList());
      texts.removeIf(String::isBlank);
      texts.sort(Comparator.naturalOrder());
      if (texts.size() > ModelLimits.ELEMENTS_PER_FIELD) {
        faults.add("only " + ModelLimits.ELEMENTS_PER_FIELD + " elements have an effect");
      }
      for (var text : texts.subList(0, Math.min(texts.size(), ModelLimits.ELEMENTS_PER_FIELD))) {
        try {
          valid.accept(parse(text));
        } catch (IllegalArgumentException e) {
          faults.add(Quoted.of(text) + " is ignored: " + e.getMessage());
        }
      }
      return List.copyOf(faults);
    }

    private static PortSecurity parse(String text) {
      if (text.length() > LENGTH) {
        throw new IllegalArgumentException(text.length() + " characters, more than " + LENGTH);
      }
      return PortSecurity.parse(text);
    }
  }

  /** Whether the port's port_security repeats its addresses, and so has no faults. */
  static boolean isUsual(UUID port, Reads network) {
    return network.ask(new Addressing.AddressesOf(port)).securedAsHeld();
  }

  /** The port security of a port whose row has any. That of a usual port needs no parsing. */
  static Rules rulesOf(UUID port, Reads network) {
    var addresses = network.ask(new Addressing.AddressesOf(port));
    if (!addresses.securedAsHeld()) {
      return network.ask(new RulesOf(port));
    }
    var held = addresses.held().get(0);
    var permitted = new Permitted();
    permitted.addOwn(
        Macs.of(new MacPrefix(held.mac(), MAC_BITS)),
        held.ips().stream().map(ip -> new Network(ip, ip.bits())).toList());
    return permitted.rules(true, List.of());
  }

  /** Returns the port security that applies to a port, if any does. */
  public static Optional<Rules> rules(Reads network, Port port) {
    return port.secured()
        ? Optional.of(rulesOf(port.uuid(), network)).filter(Rules::enforced)
        : Optional.empty();
  }

  /** Unites what several elements permit. An empty list of networks permits all. */
  private static final class Permitted {
    private final Map<Macs, List<Network>> stations = new LinkedHashMap<>();
    private final Map<Messages, List<Network>> announcements = new LinkedHashMap<>();

    Rules rules(boolean enforced, List<String> faults) {
      return new Rules(
          enforced,
          stations.entrySet().stream().map(s -> new Station(s.getKey(), s.getValue())).toList(),
          announcements.entrySet().stream()
              .map(a -> new Announcement(a.getKey(), a.getValue()))
              .toList(),
          faults);
    }

    void add(PortSecurity element) {
      var networks = element.ips().stream().map(Network::of).toList();
      var own = Macs.of(new MacPrefix(element.mac(), MAC_BITS));
      if (element.virtual().isEmpty()) {
        addOwn(own, networks);
      }
      for (var macs : element.virtual()) {
        addVirtual(own, macs, networks);
      }
    }

    void addOwn(Macs own, List<Network> networks) {
      stations.merge(own, networks, Permitted::union);
      announce(own, own, Family.IPV4, networks);
      announce(own, own, Family.IPV6, networks);
    }

    /** A virtual router announces its address from the interface's own address, or from itself. */
    private void addVirtual(Macs own, MacPrefix macs, List<Network> networks) {
      var family = macs.ofIpv6() ? Family.IPV6 : Family.IPV4;
      var some = networks.stream().filter(network -> network.family() == family).toList();
      if (networks.isEmpty() || !some.isEmpty()) {
        var virtual = Macs.of(macs);
        stations.merge(virtual, some, Permitted::union);
        announce(own, virtual, family, some);
        announce(virtual, virtual, family, some);
      }
    }

    private void announce(Macs source, Macs macs, Family family, List<Network> networks) {
      var some = networks.stream().filter(network -> network.family() == family).toList();
      if (networks.isEmpty() || !some.isEmpty()) {
        announcements.merge(new Messages(source, macs, family), some, Permitted::union);
      }
    }

    private static List<Network> union(List<Network> some, List<Network> more) {
      return some.isEmpty() || more.isEmpty()
          ? List.of()
          : Stream.concat(some.stream(), more.stream()).distinct().toList();
    }
  }
}
