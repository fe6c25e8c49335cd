package io.heddle.openflow;

import io.heddle.openflow.message.Requests;
import io.heddle.openflow.message.TunnelOption;
import java.util.List;
import java.util.function.IntSupplier;

/** Maps the Geneve option with the ports of a packet to a field of the switch. */
final class TunnelOptionMapping {
  private final SwitchSession session;
  private final Outbox outbox;
  private final IntSupplier xids;
  private boolean added;

  /**
   * @param xids returns unused transaction IDs
   */
  TunnelOptionMapping(SwitchSession session, Outbox outbox, IntSupplier xids) {
    this.session = session;
    this.outbox = outbox;
    this.xids = xids;
  }

  /** Requests the mappings that the switch has. */
  void request() {
    session.ask(SessionStage.OPTIONS, Requests.tunnelOptions(xids.getAsInt()));
  }

  /** Adds the mapping if the switch lacks it. Then the session can read the switch's flows. */
  void received(List<TunnelOption> mapped) {
    var wanted = TunnelOption.PORTS;
    var conflict = mapped.stream().filter(wanted::conflictsWith).findFirst();
    if (conflict.isPresent()) {
      session.hold(
          "its Geneve options have another mapping (%s; needed: %s): remove it with ovs-ofctl del-tlv-map"
              .formatted(conflict.get(), wanted));
    } else if (mapped.contains(wanted)) {
      session.readBack();
    } else if (added) {
      session.hold("it does not keep the mapping of Geneve options; update Open vSwitch");
    } else {
      added = true;
      int xid = xids.getAsInt();
      outbox.send(Requests.addTunnelOption(xid, wanted));
      // An error about the new mapping has the same ID, so it is recognised as the answer.
      session.ask(SessionStage.OPTIONS, Requests.tunnelOptions(xid));
    }
  }
}
