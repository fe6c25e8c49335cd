package io.heddle.feature.l2;

import static io.heddle.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.feature.neighbour.NeighbourReply;
import io.heddle.flow.Field;
import io.heddle.flow.Flow;
import io.heddle.flow.IpAddress;
import io.heddle.flow.LookupTables.LookupBands;
import io.heddle.flow.Match;
import io.heddle.flow.Priority;
import io.heddle.flow.ReservedPorts;
import io.heddle.flow.Stage;
import io.heddle.flow.Table;
import io.heddle.model.host.VirtualPort;
import io.heddle.model.net.PortAddresses;
import io.heddle.plan.Coverage;
import io.heddle.plan.Emission;
import io.heddle.plan.Feature;
import io.heddle.plan.Layer;
import io.heddle.topology.Addressing;
import io.heddle.topology.Addressing.Address;
import io.heddle.topology.Topology;
import io.heddle.topology.Topology.DatapathKey;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Keeps ARP requests and neighbour solicitations away from VMs that cannot have the address. In a
 * switch with {@code broadcast-arps-to-all-routers=false}, those for an address that no port has go
 * only to the ports that accept frames for unknown addresses (ovn-nb(5)).
 */
public final class UnknownRequests implements Feature {

  private static final Domain<UUID> SWITCHES =
      Domain.rows(
          LogicalSwitch.class,
          row ->
              row.getOtherConfigOrDefault("broadcast-arps-to-all-routers", "")
                  .equalsIgnoreCase("false"));

  /** The ports of these switches by the addresses for which their VMs may have to reply. */
  private static final Relation<Address, UUID> ADDRESSES =
      new Relation<>(
          "REQUESTED_ADDRESSES",
          Domain.under(SWITCHES, Topology.PORTS_IN),
          UnknownRequests::addresses);

  private static Collection<Pair<Address, UUID>> addresses(UUID uuid, Reads network) {
    var row = network.get(LogicalSwitchPort.class, uuid).orElseThrow();
    var logicalSwitch = UUID.fromString(row.getLogicalSwitch());
    var ips = PortAddresses.listed(row).stream().map(Addressing::ip);
    var shared = VirtualPort.address(row).stream().map(ip -> IpAddress.of(ip.getBytes()));
    return Stream.concat(ips, shared)
        .distinct()
        .map(ip -> new Pair<>(new Address(logicalSwitch, ip), uuid))
        .toList();
  }

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.forEach(SWITCHES, UnknownRequests::emitUnknown),
        Rule.forEach(Domain.keys(ADDRESSES), UnknownRequests::emitKnown));
  }

  private static void emitUnknown(UUID logicalSwitch, Reads network, Emission.Sink out) {
    Stream.of(IpAddress.Family.values())
        .map(family -> IpAddress.of(new byte[family.width() / Byte.SIZE]))
        .map(any -> requests(logicalSwitch, any, 0, network))
        .map(requests -> flow(LookupBands.REQUESTS, requests, ReservedPorts.UNKNOWN))
        .forEach(flow -> out.flow(new Layer.Datapath(logicalSwitch), flow));
  }

  private static void emitKnown(Address address, Reads network, Emission.Sink out) {
    var ip = address.ip();
    var requests = requests(address.logicalSwitch(), ip, ip.family().width(), network);
    out.flow(
        new Layer.Datapath(address.logicalSwitch()),
        flow(LookupBands.REQUESTS.top(), requests, ReservedPorts.FLOOD));
  }

  private static Match requests(UUID logicalSwitch, IpAddress ip, int length, Reads network) {
    int datapath = network.ask(new DatapathKey(logicalSwitch));
    return NeighbourReply.toAll(new NeighbourReply(datapath, 0, 0, false).questions(ip, length));
  }

  private static Flow flow(Priority priority, Match requests, int group) {
    return Flow.of(Table.SWITCH_IN_LOOKUP, priority, requests, load(Field.OUTPORT, group))
        .then(Stage.AFTER_LOOKUP);
  }
}
