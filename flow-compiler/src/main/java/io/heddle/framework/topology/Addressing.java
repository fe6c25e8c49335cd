package io.heddle.framework.topology;

import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.topology.Topology.Behind;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.framework.topology.Topology.PortOf;
import io.heddle.model.allocation.AddressClaims;
import io.heddle.model.gateway.ReservingPorts;
import io.heddle.model.gateway.RouterClaims;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.schema.Column;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** Addresses of switch ports and their owners. */
public final class Addressing {
  /** The source MAC address of the controller's own packets, such as health checks. */
  public static final long CONTROLLER_MAC = 0x0efd_6865_616cL;

  private Addressing() {}

  // Mac and Address define equals and hashCode themselves, because maps contain one of them for
  // each address of each port. The methods that Java generates for records would take a quarter of
  // the compile time.

  /** A MAC address in one switch. */
  public record Mac(UUID logicalSwitch, long address) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Mac mac
          && address == mac.address
          && logicalSwitch.equals(mac.logicalSwitch);
    }

    @Override
    public int hashCode() {
      return logicalSwitch.hashCode() * 31 + Long.hashCode(address);
    }
  }

  /** An IP address in one switch. */
  public record SwitchAddress(UUID logicalSwitch, Address ip) {
    @Override
    public boolean equals(Object other) {
      return other instanceof SwitchAddress address
          && ip.equals(address.ip)
          && logicalSwitch.equals(address.logicalSwitch);
    }

    @Override
    public int hashCode() {
      return logicalSwitch.hashCode() * 31 + ip.hashCode();
    }
  }

  /** A port that has an address. If several ports have it, the first in this order is its owner. */
  public record Claim(long created, UUID port) implements Comparable<Claim> {
    /** More than any revision. */
    private static final long DISABLED = 1L << 62;

    /**
     * Ports by which hosts serve their VMs are first, so that no VM can take over their addresses.
     * The other ports are in order of their age. Disabled ports are last.
     */
    public static Claim of(Port port) {
      long age = port.behind() == Behind.LOCAL ? 0 : port.created();
      return new Claim(port.enabled() ? age : age + DISABLED, port.uuid());
    }

    public static Claim of(RouterClaims.Held held) {
      return new Claim(held.created(), held.port());
    }

    boolean isEnabled() {
      return created < DISABLED;
    }

    @Override
    public int compareTo(Claim other) {
      int order = Long.compare(created, other.created);
      return order != 0 ? order : port.compareTo(other.port);
    }
  }

  /** A MAC address of a port and the IP addresses that belong to it. */
  public record Held(long mac, List<Address> ips) {}

  /**
   * The known addresses of a switch port.
   *
   * @param claimed the revisions in which edits gave it addresses
   * @param permitted other MAC addresses from which its VM may send, from the row's port_security
   * @param local whether the switch does not know the addresses. It learns those that are valid
   *     only in some VLANs, and leaves those of a port that does not work to its physical network
   * @param securedAsHeld whether its port_security permits exactly its only {@link Held}
   * @param grouped the addresses that it adds to the sets of its groups: those in its row, also for
   *     machines in physical networks and ports of type "virtual"
   */
  public record Addresses(
      Claim claim,
      Map<String, Long> claimed,
      UUID logicalSwitch,
      List<Held> held,
      List<Long> permitted,
      boolean local,
      boolean securedAsHeld,
      List<UUID> groups,
      List<Address> grouped) {
    /** An address that an edit has added is newer than the port. */
    private Claim claimTo(Object key) {
      if (claimed.isEmpty() || claim.created() == 0) {
        return claim;
      }
      var address =
          key instanceof Mac mac ? Address.mac(mac.address()) : ((SwitchAddress) key).ip();
      return new Claim(AddressClaims.since(claim.created(), claimed, address), claim.port());
    }
  }

  /**
   * The known addresses of a port. A port that leads to a router has the addresses of the router's
   * port in addition to those in its own row. The port of a machine in a physical network has none,
   * so that the switch sends frames for the machine into this network.
   */
  public record AddressesOf(UUID port) implements Query<Addresses> {
    @Override
    public Addresses answer(Reads network) {
      var row = network.get(LogicalSwitchPort.class, port).orElseThrow();
      var own = network.ask(new PortOf(port)).orElseThrow();
      if (PortAddresses.isSecuredAsAddressed(row)) {
        var text = row.getAddresses(0);
        var only = held((PortAddresses.Known) PortAddresses.parse(text));
        return new Addresses(
            Claim.of(own),
            AddressClaims.claimed(row),
            own.logicalSwitch(),
            List.of(only),
            List.of(),
            isLocal(own, network),
            text.length() <= Column.DEFAULT_MAX_LENGTH && !text.contains("/"),
            own.groups(),
            only.ips());
      }
      var held = new ArrayList<Held>(1);
      if (row.getType().equals("router")) {
        network
            .ask(new Routing.RouterPortBehind(port))
            .ifPresent(behind -> held.add(held(behind.addresses())));
      }
      for (var addresses : PortAddresses.of(row)) {
        if (addresses instanceof PortAddresses.Known known && own.behind() != Behind.MACHINE) {
          held.add(held(known));
        }
      }
      var permitted = new ArrayList<>(PortAddresses.permitted(row));
      held.forEach(addresses -> permitted.removeIf(mac -> mac == addresses.mac()));
      return new Addresses(
          Claim.of(own),
          AddressClaims.claimed(row),
          own.logicalSwitch(),
          List.copyOf(held),
          List.copyOf(permitted),
          isLocal(own, network),
          false,
          own.groups(),
          PortAddresses.isPlain(row)
              ? held.get(0).ips()
              : PortAddresses.listed(row).stream().toList());
    }

    private static boolean isLocal(Port port, Reads network) {
      boolean idle =
          !port.enabled()
              || (port.router()
                  && network.ask(new Routing.RouterPortBehind(port.uuid())).isEmpty());
      return port.inVlans() || (idle && isInProviderNetwork(port, network));
    }

    private static Held held(PortAddresses.Known known) {
      if (known.ips().size() == 1) {
        return new Held(known.mac(), List.of(known.ips().get(0)));
      }
      var ips = new ArrayList<Address>(known.ips().size());
      for (var address : known.ips()) {
        ips.add(address);
      }
      return new Held(known.mac(), List.copyOf(ips));
    }
  }

  public static final Facts<UUID, Addresses> ADDRESSES =
      new Facts<>(Domain.rows(LogicalSwitchPort.class), AddressesOf::new);

  /** Ports by MAC address; normally one port for each address. */
  public static final Relation<Mac, Claim> PORTS_WITH_MAC =
      ofAddresses("PORTS_WITH_MAC", (owner, held) -> List.of(new Mac(owner, held.mac())));

  /** Ports by IP address; normally one port for each address. */
  public static final Relation<SwitchAddress, Claim> PORTS_WITH_IP =
      ofAddresses(
          "PORTS_WITH_IP",
          (owner, held) -> {
            if (held.ips().size() == 1) {
              return List.of(new SwitchAddress(owner, held.ips().get(0)));
            }
            var addresses = new ArrayList<SwitchAddress>(held.ips().size());
            for (var ip : held.ips()) {
              addresses.add(new SwitchAddress(owner, ip));
            }
            return addresses;
          });

  /** These relations read those of {@link Topology}. */
  static final List<Relation<?, ?>> RELATIONS = List.of(PORTS_WITH_MAC, PORTS_WITH_IP);

  private static <K> Relation<K, Claim> ofAddresses(
      String name, BiFunction<UUID, Held, List<K>> keys) {
    Function<Addresses, Collection<Pair<K, Claim>>> claims =
        addresses -> {
          if (addresses.local()) {
            return List.of();
          }
          if (addresses.held().size() == 1 && addresses.held().get(0).ips().size() == 1) {
            var key = keys.apply(addresses.logicalSwitch(), addresses.held().get(0)).get(0);
            return List.of(new Pair<>(key, addresses.claimTo(key)));
          }
          var pairs = new ArrayList<Pair<K, Claim>>(1);
          for (var held : addresses.held()) {
            for (var key : keys.apply(addresses.logicalSwitch(), held)) {
              pairs.add(new Pair<>(key, addresses.claimTo(key)));
            }
          }
          // Removes duplicates, because a port's row may contain an address twice.
          return pairs.size() == 1 ? pairs : new LinkedHashSet<>(pairs);
        };
    return Relation.inOrder(new Relation<K, Claim>(name, ADDRESSES, claims));
  }

  /** Returns the owner of an address: the first of its ports, normally the oldest. */
  public static <K> Optional<Port> owner(Reads network, Relation<K, Claim> relation, K key) {
    var first = network.first(relation, key);
    return first.isEmpty() ? Optional.empty() : network.ask(new PortOf(first.get().port()));
  }

  /**
   * Whether the switch sends frames for a MAC address to this port. Only the owner of the address
   * gets them.
   */
  public static boolean owns(Port port, long mac, Reads network) {
    return owner(network, PORTS_WITH_MAC, new Mac(port.logicalSwitch(), mac))
            .filter(first -> first.equals(port) || isReserved(first, port, network))
            .isPresent()
        && !hasOlderFloatingIp(port, mac, network);
  }

  /** Whether the first port with an address only reserves it for the port of a router. */
  public static boolean isReserved(Port first, Port port, Reads network) {
    return port.router()
        && isInProviderNetwork(port, network)
        && ReservingPorts.reserves(first.uuid(), port.uuid(), network);
  }

  private static boolean hasOlderFloatingIp(Port port, long mac, Reads network) {
    if (!isInProviderNetwork(port, network)) {
      return false;
    }
    var nats = RouterClaims.floating(mac, network);
    return RouterClaims.ofFloating(port.logicalSwitch(), mac, nats, network).stream()
        .anyMatch(
            held ->
                Claim.of(held)
                        .compareTo(
                            network
                                .ask(new AddressesOf(port.uuid()))
                                .claimTo(new Mac(port.logicalSwitch(), mac)))
                    < 0);
  }

  private static boolean isInProviderNetwork(Port port, Reads network) {
    return !network.related(Topology.NETWORK_PORTS, port.logicalSwitch()).isEmpty();
  }

  /** The MAC addresses that a port {@link #owns}. */
  public static Stream<Long> macs(Port port, Reads network) {
    return network.ask(new AddressesOf(port.uuid())).held().stream()
        .map(Held::mac)
        .distinct()
        .filter(mac -> owns(port, mac, network));
  }

  /** MAC addresses from which the VM of a port may send; empty if it may send from any. */
  public static Set<Long> senders(Reads network, Port port) {
    var addresses = network.ask(new AddressesOf(port.uuid()));
    if (port.unknown() || port.ofFunction() || addresses.held().isEmpty()) {
      return Set.of();
    }
    var senders = new LinkedHashSet<Long>(addresses.permitted());
    addresses.held().forEach(held -> senders.add(held.mac()));
    return senders;
  }

  /** The MAC address that belongs to an IP address of a port. */
  public static long mac(Reads network, Port owner, Address ip) {
    for (var held : network.ask(new AddressesOf(owner.uuid())).held()) {
      if (held.ips().contains(ip)) {
        return held.mac();
      }
    }
    throw new NoSuchElementException(owner.name() + " does not have " + ip.toString());
  }
}
