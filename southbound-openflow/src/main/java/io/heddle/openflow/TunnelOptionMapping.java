package io.heddle.openflow;

import io.heddle.openflow.message.Requests;
import io.heddle.openflow.message.TunnelOption;
import java.util.List;

/** Maps the Geneve option with the ports of a packet to a field of the switch. */
final class TunnelOptionMapping {
  private final SwitchSession session;
  private final Outbox outbox;
  private final Dialogue dialogue;
  private boolean added;

  TunnelOptionMapping(SwitchSession session, Dialogue dialogue, Outbox outbox) {
    this.session = session;
    this.outbox = outbox;
    this.dialogue = dialogue;
  }

  /** Requests the mappings that the switch has. */
  void request() {
    dialogue.ask(SessionStage.OPTIONS, Requests.tunnelOptions(dialogue.nextXid()));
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
      session.mapped();
    } else if (added) {
      session.hold("it does not keep the mapping of Geneve options; update Open vSwitch");
    } else {
      added = true;
      int xid = dialogue.nextXid();
      outbox.send(Requests.addTunnelOption(xid, wanted));
      // An error about the new mapping has the same ID, so it is recognised as the answer.
      dialogue.ask(SessionStage.OPTIONS, Requests.tunnelOptions(xid));
    }
  }
}
