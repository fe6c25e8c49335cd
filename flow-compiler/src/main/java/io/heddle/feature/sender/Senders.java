package io.heddle.feature.sender;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.ControlTables.ControlBands;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Punt;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.punt.PacketIns;
import io.heddle.model.net.PortAddresses;
import java.util.List;
import java.util.Set;

/**
 * Detects VMs that send from a MAC address that their port does not have. Their frames are
 * forwarded as usual, and the controller gets a few of the copies that {@link Table#PHYSICAL_IN}
 * makes. Once the controller has written the address to the port binding, only frames from other
 * addresses are copied. So the new address causes no further copies, and the controller notices
 * when the VM uses the port's address again.
 */
public final class Senders implements Feature {
  /** Bits of the port key that select the meter. */
  private static final Bits SHARED_BY = Bits.of(0xf);

  /** Prefixes of virtual routers' MAC addresses, for IPv4 and IPv6 (RFC 9568 section 7.3). */
  private static final List<Long> VIRTUAL_ROUTERS = List.of(0x0000_5e00_0100L, 0x0000_5e00_0200L);

  private static final Bits ALL_BUT_LAST_BYTE = Bits.of(0xffff_ffff_ff00L);
  private static final Bits GROUP = Bits.of(PortAddresses.GROUP);
  private static final Bits TAGGED = Bits.of(0x1000);

  @Override
  public Coverage coverage() {
    return Coverage.NO_WAY;
  }

  @Override
  public List<Rule<?>> rules() {
    return List.of(Rule.fixed(Senders::emitCopies));
  }

  @Override
  public List<PacketIns> packetIns() {
    return List.of(PacketIns.handled(Set.of(Punt.OTHER_SENDER), SenderWatch::new));
  }

  private static void emitCopies(Emission.Sink out) {
    var layer = new Layer.Pipeline();
    var copy = Match.of(Field.PUNT, Punt.OTHER_SENDER.number());
    for (long share = 0; share <= SHARED_BY.low(); share++) {
      var some = copy.and(Field.INPORT, Bits.of(share), SHARED_BY);
      out.flow(
          layer,
          Flow.of(
              Table.CONTROL,
              ControlBands.SHARED_METERS,
              some,
              Action.punt(Punt.OTHER_SENDER, (int) share)));
    }
    // A virtual router's address may move between VMs, so it is not reported.
    for (long address : VIRTUAL_ROUTERS) {
      var virtual = copy.and(Field.ETH_SRC, Bits.of(address), ALL_BUT_LAST_BYTE);
      out.flow(layer, Flow.of(Table.CONTROL, ControlBands.EXCEPTIONS, virtual));
    }
    // Frames from group addresses are dropped anyway.
    out.flow(
        layer,
        Flow.of(Table.CONTROL, ControlBands.EXCEPTIONS, copy.and(Field.ETH_SRC, GROUP, GROUP)));
    // Tagged frames belong to a network within the VM.
    out.flow(
        layer,
        Flow.of(
            Table.CONTROL, ControlBands.SWITCH_METERS, copy.and(Field.VLAN_TCI, TAGGED, TAGGED)));
  }
}
