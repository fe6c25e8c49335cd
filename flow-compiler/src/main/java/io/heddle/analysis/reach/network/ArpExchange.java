package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.AclRules.Identity;
import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Family;
import io.heddle.framework.rule.RuleSet;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/**
 * The ARP messages that must pass the ACLs of a switch before an IPv4 packet crosses it. Neighbour
 * discovery passes all ACLs, and routers know the MAC addresses in ports' rows without asking.
 */
public final class ArpExchange {
  private final Crossing crossing;
  private final SwitchRules rules;
  private final Reads network;
  private final PacketSet ipv4;

  public ArpExchange(UUID logicalSwitch, Reads network) {
    this.crossing = new Crossing(logicalSwitch, network);
    this.rules = network.ask(new SwitchRules.Of(logicalSwitch));
    this.network = network;
    this.ipv4 = Packets.space(network).of(Family.IPV4);
  }

  /** The conditions for a VM, whatever address it asks for. */
  public List<Condition> asking(PortClass asker) {
    var conditions = new ArrayList<Condition>();
    if (rules.any() && asker.type() == PortClass.Type.VM) {
      addSent(asker, Direction.ARP_REQUEST, ipv4, conditions);
      if (!rules.namesSenders()) {
        addReceived(Identity.ANY, asker, Direction.ARP_REPLY, ipv4, conditions);
      }
    }
    return conditions;
  }

  /**
   * The further conditions for the addresses of some ports.
   *
   * @param field the one that has these addresses
   */
  public List<Condition> answered(PortClass asker, Part owners, HeaderField field) {
    var conditions = new ArrayList<Condition>();
    var owner = owners.of();
    if (!rules.any()) {
      return conditions;
    }
    if (asker.type() == PortClass.Type.VM) {
      if (rules.namesSenders()) {
        addReceived(owner.identity(), asker, Direction.ARP_REPLY, ipv4, conditions);
      }
      var silent =
          owner.type().isOutside() ? ipv4 : ipv4.and(network.ask(new Silent(owners, field)));
      addAnswer(asker, owner, silent, conditions);
      return conditions;
    }
    var asked =
        asker.type().isOutside() || owner.type().isOutside()
            ? ipv4
            : ipv4.and(network.ask(new Unlisted(owners, field)));
    if (!asked.isEmpty()) {
      addSent(asker, Direction.ARP_REQUEST, asked, conditions);
      addAnswer(asker, owner, asked, conditions);
      addReceived(owner.identity(), asker, Direction.ARP_REPLY, asked, conditions);
    }
    // Routers and machines outside may know the address from a static entry or an announcement.
    return conditions.stream().map(this::doubted).toList();
  }

  /** The addresses for which VMs answer instead of the switch. */
  private record Silent(Part part, HeaderField field) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      var ips =
          part.ports(network).stream().filter(PortEnd::silent).flatMap(port -> port.ips().stream());
      return Packets.space(network)
          .addresses(field, ips.toList())
          .or(network.ask(new Unlisted(part, field)));
    }
  }

  /** The addresses that only the port security of VMs has. Routers too must ask for them. */
  private record Unlisted(Part part, HeaderField field) implements Query<PacketSet> {
    @Override
    public PacketSet answer(Reads network) {
      var further = part.ports(network).stream().flatMap(port -> port.further().stream()).toList();
      var packets = Packets.space(network).subnets(field, further);
      return further.isEmpty()
          ? packets
          : packets.and(network.ask(new PartAddresses.Unowned(part.of().logicalSwitch(), field)));
    }
  }

  private void addAnswer(PortClass asker, PortClass owner, PacketSet packets, List<Condition> all) {
    if (!packets.isEmpty()) {
      addReceived(asker.identity(), owner, Direction.ARP_REQUEST, packets, all);
      addSent(owner, Direction.ARP_REPLY, packets, all);
      for (var uplink : crossing.between(asker, owner)) {
        var leaving =
            crossing.filter(uplink, RuleSet.LEAVING, owner.identity(), Direction.ARP_REPLY);
        add(doubted(leaving), packets, all);
      }
    }
  }

  private void addSent(PortClass port, Direction message, PacketSet packets, List<Condition> all) {
    add(crossing.filter(port, RuleSet.ENTERING, Identity.ANY, message), packets, all);
    add(crossing.filter(port, RuleSet.BALANCED, Identity.ANY, message), packets, all);
  }

  private void addReceived(
      Identity sender, PortClass port, Direction message, PacketSet packets, List<Condition> all) {
    add(crossing.filter(port, RuleSet.LEAVING, sender, message), packets, all);
  }

  private static void add(Condition filter, PacketSet packets, List<Condition> all) {
    if (!packets.within(filter.passing().sure())) {
      all.add(filter.onlyFor(packets));
    }
  }

  private Condition doubted(Condition condition) {
    return new Condition(
        new Estimate(condition.passing().sure(), ipv4.space().all()),
        packet -> {
          var cause = condition.cause().apply(packet);
          return cause.role() == Role.DROPS ? cause.as(Role.DOUBTS) : cause;
        });
  }
}
