package io.heddle.feature.dhcp;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.QuestionBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.PortShare;
import io.heddle.framework.pipeline.ProtocolLimit;
import io.heddle.framework.pipeline.ProtocolLimit.Protocol;
import io.heddle.framework.pipeline.ProviderAddresses;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.PacketIns;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.AddressesOf;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.Topology;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import io.heddle.model.net.Prefix;
import io.heddle.model.problem.Impact;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.LogicalSwitchPort;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Gives VMs their addresses and network settings by DHCP (RFC 2131, RFC 8415). The controller
 * answers, as the server in the row that the port refers to. Access rules apply to the questions,
 * but not to the answers.
 *
 * <p>Only the MAC addresses in a port's row are answered. The messages of other clients, such as
 * VMs that run in the port's VM, continue to other servers.
 *
 * <p>Each port has a limit of its own, so that no VM loses its lease because another one floods the
 * controller. A VM that has a lease keeps its network while there is no controller.
 */
public final class Dhcp implements Feature {
  private static final int UDP = 17;
  private static final Address EVERYWHERE = Address.ip(new byte[] {-1, -1, -1, -1});

  /** ff02::1:2, all servers and relays (RFC 8415 section 7.1). */
  public static final Address SERVERS =
      Address.ip(new byte[] {-1, 2, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1, 0, 2});

  @Override
  public List<PacketIns> packetIns() {
    return List.of(PacketIns.replied(Set.of(Punt.DHCP), DhcpReplies::new));
  }

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(
            BoundPorts.placed(port -> !port.dhcpv4Options().isEmpty() || port.dhcpv6()),
            Dhcp::emit),
        Rule.forEach(Domain.rows(DhcpOptions.class), Dhcp::report));
  }

  /**
   * A client whose DHCP messages a chassis sends to the controller.
   *
   * @param from matches the client's packets
   * @param writes what the controller needs to know about the client
   * @param share the client's share of the built-in limit
   */
  record Client(Layer layer, Match from, List<Action> writes, int share) {
    void emit(Match questions, ProtocolLimit limit, Reads network, Emission.Sink out) {
      var actions = new ArrayList<>(writes);
      actions.add(limit.punt(Punt.DHCP, share, network));
      out.flow(layer, Flow.of(Table.SWITCH_IN_QUESTIONS, QuestionBands.DHCP, questions, actions));
    }

    /** Only the client with this MAC address. */
    Client with(long mac) {
      return new Client(layer, from.and(Field.ETH_SRC, mac), writes, share);
    }

    /** Questions to all servers. */
    Match broadcast() {
      return questions(Family.IPV4, 68, 67).and(Field.IPV4_DST, Bits.of(EVERYWHERE));
    }

    private Match questions(Family family, int from, int to) {
      return family
          .of(this.from)
          .and(Field.IP_PROTO, UDP)
          .and(Field.UDP_SRC, from)
          .and(Field.UDP_DST, to);
    }
  }

  /** The network of a row of options, and the address of its server for IPv4. */
  private record Served(Prefix network, Optional<Address> server) {}

  /** Parses a row of options once for all its ports. */
  private record ServedBy(String options) implements Query<Served> {
    @Override
    public Served answer(Reads network) {
      var row = network.require(DhcpOptions.class, options);
      return new Served(
          Prefix.of(row.getCidr()),
          Settings4.of(row).settings().map(settings -> Address.ip(settings.server())));
    }
  }

  private static void emit(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();

    for (var placed : network.ask(new WhereaboutsOf(uuid)).placed().orElseThrow().each()) {
      var vm = client(uuid, placed.binding().chassis(), network);
      for (long mac : ClientAddresses.macs(row)) {
        emit(vm.with(mac), withoutTaken(uuid, row, mac, network), network, out);
      }
    }
    if (!isPlainClient(uuid, row, network)) {
      reportAddresses(row, network, out);
    }
  }

  /** Removes the options by which a client would lease the address of another one. */
  private static LogicalSwitchPort withoutTaken(
      UUID uuid, LogicalSwitchPort row, long mac, Reads network) {
    var port = network.ask(new Topology.PortOf(uuid)).orElseThrow();
    var left = row;
    for (var held : network.ask(new AddressesOf(uuid)).held()) {
      for (var ip : held.mac() == mac ? held.ips() : List.<Address>of()) {
        if (isTaken(port, mac, ip, network) && isLeased(row, mac, ip, network)) {
          var fewer = left.toBuilder();
          boolean ipv4 = ip.isIpv4();
          left = (ipv4 ? fewer.clearDhcpv4Options() : fewer.clearDhcpv6Options()).build();
        }
      }
    }
    return left;
  }

  /** A port with the owner's MAC address is the same client, as during a migration. */
  private static boolean isTaken(Topology.Port port, long mac, Address ip, Reads network) {
    var address = new Addressing.SwitchAddress(port.logicalSwitch(), ip);
    return Addressing.owner(network, Addressing.PORTS_WITH_IP, address)
            .filter(owner -> !port.inVlans() && Addressing.mac(network, owner, ip) != mac)
            .filter(owner -> !owner.equals(port))
            .isPresent()
        || ProviderAddresses.rival(port, ip, network).filter(Topology.Port::router).isPresent();
  }

  private static boolean isLeased(LogicalSwitchPort row, long mac, Address ip, Reads network) {
    var options = ip.isIpv4() ? row.getDhcpv4Options() : row.getDhcpv6Options();
    return !options.isEmpty()
        && ClientAddresses.of(
                row, Bits.of(mac).bytes(6), network.ask(new ServedBy(options)).network())
            .map(Address::ip)
            .equals(Optional.of(ip));
  }

  /** Recognises the usual port without a problem, and does not parse its address again. */
  private static boolean isPlainClient(UUID uuid, LogicalSwitchPort row, Reads network) {
    if (row.hasDhcpv6Options() || !PortAddresses.isPlain(row)) {
      return false;
    }
    var ips = network.ask(new AddressesOf(uuid)).held().get(0).ips();
    return !ips.isEmpty()
        && ips.get(0).isIpv4()
        && network.ask(new ServedBy(row.getDhcpv4Options())).network().contains(ips.get(0));
  }

  /** Whether clients get their addresses from a row for IPv6, and not only other settings. */
  public static boolean isStateful(DhcpOptions ipv6) {
    return Settings6.of(ipv6).settings().filter(Settings6::stateless).isEmpty();
  }

  /** Reports a port whose clients get no answers, because they have no address of the network. */
  static void reportAddresses(LogicalSwitchPort row, Reads network, Emission.Sink out) {
    if (row.hasDhcpv4Options()) {
      reportAddresses(row, "dhcpv4_options", row.getDhcpv4Options(), network, out);
    }
    if (row.hasDhcpv6Options()) {
      var options = network.require(DhcpOptions.class, row.getDhcpv6Options());
      if (isStateful(options) || ClientAddresses.macs(row).isEmpty()) {
        reportAddresses(row, "dhcpv6_options", row.getDhcpv6Options(), network, out);
      }
    }
  }

  private static void reportAddresses(
      LogicalSwitchPort row, String column, String uuid, Reads network, Emission.Sink out) {
    if (!ClientAddresses.in(network.ask(new ServedBy(uuid)).network(), row)) {
      var options = network.require(DhcpOptions.class, uuid);
      out.problem(
          "LogicalSwitchPort",
          row.getName(),
          "no answers to DHCP: it has no address in %s, the network of its %s; add one to addresses"
                  .formatted(options.getCidr(), column)
              + " or use other options");
    }
  }

  /** The VM of a port that a chassis has. */
  static Client client(UUID port, UUID chassis, Reads network) {
    var placed = network.ask(new WhereaboutsOf(port)).placed().orElseThrow();
    return new Client(
        new Layer.Host(chassis),
        Match.of(Field.DATAPATH, placed.port().datapath()).and(Field.INPORT, placed.port().key()),
        List.of(),
        PortShare.of(port, network));
  }

  static void emit(Client client, LogicalSwitchPort row, Reads network, Emission.Sink out) {
    var logicalSwitch = UUID.fromString(row.getLogicalSwitch());
    if (row.hasDhcpv4Options()) {
      var limit = new ProtocolLimit(logicalSwitch, Protocol.DHCPV4_OPTS);
      client.emit(client.broadcast(), limit, network, out);
      // Renewals go to the server alone.
      network
          .ask(new ServedBy(row.getDhcpv4Options()))
          .server()
          .map(server -> client.questions(Family.IPV4, 68, 67).and(Field.IPV4_DST, Bits.of(server)))
          .ifPresent(renewals -> client.emit(renewals, limit, network, out));
    }
    if (row.hasDhcpv6Options()) {
      var questions = client.questions(Family.IPV6, 546, 547);
      var limit = new ProtocolLimit(logicalSwitch, Protocol.DHCPV6_OPTS);
      client.emit(questions.and(Field.IPV6_DST, Bits.of(SERVERS)), limit, network, out);
    }
  }

  private static void report(UUID uuid, Reads network, Emission.Sink out) {
    var row = network.get(DhcpOptions.class, uuid).orElseThrow();
    boolean ipv4 = Prefix.of(row.getCidr()).address().isIpv4();
    var read = ipv4 ? Settings4.of(row) : Settings6.of(row);
    var impact = read.settings().isPresent() ? Impact.DEGRADED : Impact.FAILURE;
    read.faults().forEach(fault -> out.problem(impact, "DhcpOptions", row.getCidr(), fault));
  }
}
