package io.heddle.feature.neighbour;

import static io.heddle.framework.flow.Action.load;

import io.heddle.engine.Domain;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.ReplyBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.RefusedAddresses;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Feature.Rule;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.Addressing.Mac;
import io.heddle.framework.topology.Addressing.SwitchAddress;
import io.heddle.framework.topology.BoundPorts.Placed;
import io.heddle.framework.topology.BoundPorts.WhereaboutsOf;
import io.heddle.framework.topology.ConnectedDatapaths.Routed;
import io.heddle.framework.topology.DuplicateAddresses;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.framework.topology.Presence;
import io.heddle.framework.topology.Topology.Behind;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.framework.topology.Topology.Port;
import io.heddle.model.net.Address;
import io.heddle.model.net.PortAddresses;
import java.util.List;

/**
 * Answers a port that asks for the address of another port of the switch with a {@link
 * NeighbourReply}, on the chassis where the request enters; the request goes no further. A port
 * that asks for its own address, to find out whether another host has it (RFC 5227, RFC 4862
 * section 5.4), gets no reply, and its request goes to all ports.
 *
 * <p>VMs answer some requests themselves, as in OVN. Those to a VM's own MAC address show whether
 * the VM still works. A VM whose port has the address "unknown" may use its IP address with another
 * MAC address than that of the row. So may one whose port has the option {@code
 * disable_arp_nd_rsp}, or whose switch has {@code vlan-passthru}. With {@code
 * ignore_lsp_down=false} there is no reply for a VM that no host has.
 */
public final class NeighbourAnswers implements Feature {

  private static final int ICMPV6 = 58;
  private static final int ADVERTISEMENT = 136;

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.forEach(Domain.keys(Addressing.PORTS_WITH_IP), NeighbourAnswers::emit));
  }

  private static void emit(SwitchAddress address, Reads network, Emission.Sink out) {
    var ip = address.ip();
    var owner =
        DuplicateAddresses.owner(
            network, Addressing.PORTS_WITH_IP, address, ip::toString, out::problem);
    if (!RefusedAddresses.emit(owner, address, network, out)) {
      return;
    }
    var layer = new Layer.Datapath(address.logicalSwitch());
    int datapath = network.ask(new DatapathKey(address.logicalSwitch()));
    long mac = Addressing.mac(network, owner, ip);
    var reply = new NeighbourReply(datapath, owner.key(), mac, owner.router());
    var question = reply.questions(ip, ip.bits());
    ArpProxy.emitException(address.logicalSwitch(), ip, question, network, out);
    for (var where : Presence.about(owner, ip, layer, network)) {
      emit(ip, owner, reply, question, where, network, out);
    }
  }

  private static void emit(
      Address ip,
      Port owner,
      NeighbourReply reply,
      Match question,
      Layer layer,
      Reads network,
      Emission.Sink out) {
    for (var where : senders(owner, layer, network)) {
      out.flow(
          where, unanswered(ReplyBands.OWN_ADDRESSES, question.and(Field.INPORT, owner.key())));
    }
    out.flow(
        layer,
        isAbsent(owner, network)
            ? unanswered(ReplyBands.PORT_ADDRESSES, question)
            : answer(question, owner, reply, ip, network));
    if (ip.isIpv6()) {
      var advertisement =
          Match.of(Field.DATAPATH, owner.datapath())
              .and(Field.ETH_TYPE, 0x86dd)
              .and(Field.IP_PROTO, ICMPV6)
              .and(Field.ICMPV6_TYPE, ADVERTISEMENT)
              .and(Field.ICMPV6_CODE, 0);
      if (owner.router()) {
        out.flow(
            layer,
            Flow.of(Table.SWITCH_IN_ANSWER, 50, advertisement.and(Field.IPV6_DST, Bits.of(ip))));
        if (!network.ask(new SecondMac.Free(new Mac(owner.logicalSwitch(), reply.mac())))) {
          // A probe that cannot be answered with another MAC address is not answered at all.
          var group = Bits.of(PortAddresses.GROUP);
          out.flow(
              layer, unanswered(ReplyBands.PROBES, question.and(Field.ETH_DST, Bits.ZERO, group)));
        }
      } else if (network.ask(new Routed(owner.logicalSwitch()))) {
        out.flow(layer, known(advertisement, ip, owner));
      }
    }
  }

  /** The layers of the chassis on which a port's frames enter its switch. */
  private static List<Layer> senders(Port port, Layer ofSwitch, Reads network) {
    return port.behind() == Behind.VM
        ? network.ask(new WhereaboutsOf(port.uuid())).placed().map(Placed::hosts).orElse(List.of())
        : List.of(ofSwitch);
  }

  private static boolean isAbsent(Port owner, Reads network) {
    return owner.behind() == Behind.VM
        && !network.ask(new AnswersForAbsent())
        && network.ask(new WhereaboutsOf(owner.uuid())).placed().isEmpty();
  }

  private record AnswersForAbsent() implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return GlobalOptions.isTrue("ignore_lsp_down", true, network);
    }
  }

  private static Flow answer(
      Match question, Port owner, NeighbourReply reply, Address ip, Reads network) {
    int length = ip.bits();
    if (owner.router()) {
      return reply.learning(
          ReplyBands.PORT_ADDRESSES, question, ip, length, owner.logicalSwitch(), network);
    }
    return owner.silent()
        ? unanswered(ReplyBands.PORT_ADDRESSES, question)
        : reply.flow(ReplyBands.PORT_ADDRESSES, NeighbourReply.toAll(question), ip, length);
  }

  private static Flow unanswered(Priority priority, Match question) {
    return Flow.of(Table.SWITCH_IN_NEIGHBOURS, priority, question).proceed();
  }

  /** A router need not learn a port's known address from the port's advertisements. */
  private static Flow known(Match advertisement, Address ip, Port owner) {
    var own = advertisement.and(Field.ND_TARGET, Bits.of(ip)).and(Field.INPORT, owner.key());
    return Flow.of(
            Table.SWITCH_IN_NEIGHBOURS,
            ReplyBands.OWN_ADDRESSES,
            own,
            load(Field.OWNER_MAC, 0),
            load(Field.OWNER, 0))
        .then(Table.SWITCH_IN_ANSWER);
  }
}
