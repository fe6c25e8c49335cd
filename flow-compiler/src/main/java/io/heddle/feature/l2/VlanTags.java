package io.heddle.feature.l2;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.feature.security.SecuredPorts;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.LookupTables.ReplyBands;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.RouterInTables.RouterLocalBands;
import io.heddle.framework.flow.SwitchInTables.AdmissionBands;
import io.heddle.framework.flow.Table;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.BoundPorts;
import io.heddle.framework.topology.PortVlans;
import io.heddle.framework.topology.Segments;
import io.heddle.framework.topology.Topology.DatapathKey;
import io.heddle.v1.LogicalSwitch;
import java.util.List;
import java.util.UUID;

/**
 * Drops frames that have a VLAN tag, even with VLAN ID 0, unless the switch has the option
 * vlan-passthru. With this option they reach other ports unchanged. Their addresses belong to the
 * VMs' own networks, so the switch does not answer their neighbour requests, and routers drop them.
 *
 * <p>Open vSwitch looks behind two tags at most. A frame with more has the next tag as its type,
 * and no rule sees its addresses, although Linux accepts any number of tags with VLAN ID 0. So
 * switches with rules or port security drop such frames.
 */
public final class VlanTags implements Feature {
  /** The bit that is set if there is a tag, of type 0x8100 or 0x88a8. */
  private static final Bits TAGGED = Bits.of(0x1000);

  private static final List<Integer> TAG_TYPES = List.of(0x8100, 0x88a8);

  @Override
  public Coverage coverage() {
    return Coverage.MODELLED;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(
        Rule.fixed(VlanTags::emitDrops),
        Rule.forEach(Domain.rows(LogicalSwitch.class, PortVlans::passes), VlanTags::emitPassing));
  }

  private static Match tagged(Match frames) {
    return frames.and(Field.VLAN_TCI, TAGGED, TAGGED);
  }

  private static void emitDrops(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    out.flow(layer, Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.TAGGED, tagged(Match.ALL)));
    // A host that looks behind only one tag finds none after a container's port has removed it.
    dropOpaque(layer, Match.ALL, AdmissionBands.TAGGED, out);
    out.flow(layer, Flow.of(Table.ROUTER_IN_LOCAL, RouterLocalBands.TAGGED, tagged(Match.ALL)));
  }

  private static void dropOpaque(Layer layer, Match frames, Priority priority, Emission.Sink out) {
    for (int type : TAG_TYPES) {
      var opaque = frames.and(Field.ETH_TYPE, type);
      out.flow(layer, Flow.of(Table.SWITCH_IN_ADMISSION, priority, opaque));
    }
  }

  private static void emitPassing(UUID logicalSwitch, Reads network, Emission.Sink out) {
    if (network.related(BoundPorts.CHASSIS_OF, logicalSwitch).isEmpty()
        && network.related(Segments.LINKS_OF, logicalSwitch).isEmpty()) {
      return;
    }
    var layer = new Layer.Datapath(logicalSwitch);
    var here = tagged(Match.of(Field.DATAPATH, network.ask(new DatapathKey(logicalSwitch))));
    out.flow(
        layer, Flow.of(Table.SWITCH_IN_ADMISSION, AdmissionBands.PASSING_TAGS, here).proceed());
    out.flow(layer, Flow.of(Table.SWITCH_IN_NEIGHBOURS, ReplyBands.TAGGED, here).proceed());
    if (Need.ENTERING.in(logicalSwitch, network)
        || Need.LEAVING.in(logicalSwitch, network)
        || !network.related(SecuredPorts.SECURED_IN, logicalSwitch).isEmpty()) {
      dropOpaque(layer, here, AdmissionBands.HIDDEN_HEADERS, out);
    }
  }
}
