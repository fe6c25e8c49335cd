package io.heddle.feature.limits;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.model.net.DatapathCapability;
import io.heddle.model.net.PortAddresses;
import java.util.List;

/**
 * Keeps packets that have passed a meter from hanging ovs-vswitchd.
 *
 * <p>The kernel cannot rewrite ARP, ICMP and neighbour discovery headers, so ovs-vswitchd executes
 * the actions of such a packet. It holds a meter back until the next action that needs the
 * datapath. If that action is nested, as in a limited packet-in, a random sample or a length check,
 * it searches for the action without end (Open vSwitch before its commit 5c4d60671c56). A flow with
 * a meter cannot know what follows, so all ARP and ICMP packets get an {@link Action.FlushMeter}.
 *
 * <p>So do multicast and broadcast frames: ovs-vswitchd executes the actions of IGMP packets that
 * pass a provider bridge with snooping, and of floods with more than netdev_max_backlog outputs. If
 * the datapath cannot check lengths, it may get any packet.
 *
 * <p>Such a meter then drops no packet that ovs-vswitchd handles. {@link Flag#METERED} lets a
 * router answer a ping in a pass of its own, so that the kernel applies the request's meters. The
 * userspace datapath applies all meters itself, and has no pass to spare.
 */
public final class MeteredPackets implements Feature {
  private static final int ICMP = 1;
  private static final int ICMPV6 = 58;

  private static final Action FLUSH = new Action.FlushMeter();

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.fixed(MeteredPackets::emit));
  }

  private static void emit(Emission.Sink out) {
    var all = new Layer.Pipeline();
    out.flow(all, Flow.of(Table.METERED, 10, Match.arp(), FLUSH));
    var group = Bits.of(PortAddresses.GROUP);
    out.flow(all, Flow.of(Table.METERED, 5, Match.ALL.and(Field.ETH_DST, group, group), FLUSH));
    var unmeasured = new Layer.Lacking(DatapathCapability.CHECK_PKT_LEN);
    out.flow(unmeasured, Flow.of(Table.METERED, 1, Match.ALL, FLUSH));
    for (var family : Family.values()) {
      var icmp = family.packets().and(Field.IP_PROTO, family == Family.IPV4 ? ICMP : ICMPV6);
      out.flow(all, Flow.of(Table.METERED, 10, icmp, FLUSH, Action.set(Flag.METERED)));
      out.flow(new Layer.Userspace(), Flow.of(Table.METERED, 20, icmp, FLUSH));
    }
  }
}
