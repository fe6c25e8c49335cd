package io.heddle.analysis.reach.network;

import com.google.common.collect.Maps;
import io.heddle.analysis.reach.network.Walk.Mode;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Reads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the switches of a party decide about its connections, wherever the other end is. Each set
 * has the first packets of the connections with one outcome. Equal keys mean the same outcome in
 * each snapshot.
 *
 * @param sending the decisions of ACLs about its own first packets
 * @param receiving those about the first packets of others
 * @param asClient all other decisions about its own connections: ARP, routes, services and replies
 * @param asServer the same for the connections of others
 */
public record EndDecisions(
    Map<Object, PacketSet> sending,
    Map<Object, PacketSet> receiving,
    Map<Object, PacketSet> asClient,
    Map<Object, PacketSet> asServer) {
  public static EndDecisions of(Party party, Reads network) {
    var all = new EndDecisions(new HashMap<>(), new HashMap<>(), new HashMap<>(), new HashMap<>());
    party.parts(network).forEach(part -> all.add(part, network));
    return all;
  }

  private void add(Part part, Reads network) {
    var port = part.of();
    var in = port.logicalSwitch();
    var crossing = new Crossing(in, network);
    var arp = new ArpExchange(in, network);
    var sent = network.ask(new PartAddresses.Sent(part, Mode.USUAL_WAY, false)).passing();
    var received = network.ask(new PartAddresses.Received(part, Mode.USUAL_WAY, false)).passing();
    var client = new Role(in, sent.possible(), asClient);
    var server = new Role(in, received.possible(), asServer);
    var sender = new Role(in, sent.possible(), sending);
    var receiver = new Role(in, received.possible(), receiving);
    sender.put("ACLs", crossing.rules(port, Direction.REQUEST).not());
    client.put("untracked", crossing.untracked(port, Direction.REQUEST));
    client.failing("ARP", arp.asking(port));
    server.failing("ARP", arp.asking(port));
    if (port.type() == PortClass.Type.VM) {
      client.put("addresses", sent);
      server.put("addresses", received);
      client.routes(port, Direction.REQUEST, network);
      server.routes(port, Direction.REPLY, network);
    }
    var services = network.ask(SwitchModel.of(port, network).services());
    Maps.transformValues(services.may(), Estimate::exactly).forEach(client::put);
    for (var other : neighbours(port, network)) {
      var key = other.type() == PortClass.Type.VM ? other : other.type();
      receiver.failing(key, List.of(crossing.leaving(other, port)));
      var there = new ArrayList<>(List.of(crossing.replies(port, other)));
      var here = new ArrayList<>(List.of(crossing.replies(other, port)));
      there.addAll(arp.answered(other, part, HeaderField.SOURCE));
      here.addAll(arp.answered(other, part, HeaderField.DESTINATION));
      there.addAll(arp.answered(port, Part.all(other), HeaderField.DESTINATION));
      here.addAll(arp.answered(port, Part.all(other), HeaderField.SOURCE));
      client.failing(key, there);
      server.failing(key, here);
    }
  }

  /** The ports by which packets come and go, as far as the ACLs of this port tell them apart. */
  private static Set<PortClass> neighbours(PortClass port, Reads network) {
    var in = port.logicalSwitch();
    var others = new HashSet<>(network.related(PortClass.SPECIAL, in));
    others.remove(port);
    if (network.ask(new SwitchRules.Of(in)).namesSenders()) {
      others.addAll(network.related(PortClass.ENDS, in));
    } else if (port.type() == PortClass.Type.VM) {
      others.add(port.anonymous());
    }
    return others;
  }

  /**
   * @param own the packets with the address of some ports at one end
   */
  private record Role(Object place, PacketSet own, Map<Object, PacketSet> sets) {
    void put(Object outcome, Estimate packets) {
      sets.merge(List.of(place, outcome, true), packets.sure().and(own), PacketSet::or);
      sets.merge(List.of(place, outcome, false), packets.possible().and(own), PacketSet::or);
    }

    void failing(Object outcome, List<Condition> conditions) {
      conditions.forEach(one -> put(outcome, one.passing().not()));
    }

    void routes(PortClass port, Direction direction, Reads network) {
      var routes = network.ask(new HostRoutes.Of(port.logicalSwitch(), direction, true));
      routes.ways().forEach(this::put);
      failing("DHCP", routes.served(port, network));
    }
  }
}
