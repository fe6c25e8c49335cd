package io.heddle.openflow;

import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Requests;
import io.heddle.openflow.wire.OpenflowMessage;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Scheduler;

/**
 * Keeps the connection with a switch that another member controls, as its slave (OpenFlow 1.3
 * section 6.3.6). Neither reads nor changes the switch. Runs on the connection's executor.
 */
final class SlaveSession {
  private final Outbox outbox;
  private final Alarm alarm;
  private final PacketDuty packets;
  private final OpenflowSettings settings;
  private int xid;
  private int awaited;
  private boolean slave;

  /** When to request the role again while it is not granted; by {@link Scheduler#nanos}. */
  private long deadline;

  /**
   * @param xid last transaction ID used on the connection
   */
  SlaveSession(Outbox outbox, PacketDuty packets, OpenflowSettings settings, Alarm alarm, int xid) {
    this.alarm = alarm;
    this.outbox = outbox;
    this.packets = packets;
    this.settings = settings;
    this.xid = xid;
  }

  /** Last transaction ID used. Once it is read, no other method may be called. */
  int xid() {
    return xid;
  }

  boolean slave() {
    return slave;
  }

  /** Records that this member has had the role of a deputy. */
  void wasDeputy() {
    slave = false;
  }

  /**
   * Requests the role of slave unless it is granted already. A slave need not renew it for a later
   * generation ID.
   */
  void ask(long generation) {
    if (!slave) {
      awaited = ++xid;
      deadline = alarm.after(settings.retry());
      packets.unlessDeputy(() -> outbox.send(Requests.role(xid, Protocol.ROLE_SLAVE, generation)));
    }
  }

  /**
   * Whether to request the role again. A switch refuses the generation ID of a member that lags
   * behind.
   */
  boolean due() {
    return !slave && alarm.isDue(deadline);
  }

  void received(OpenflowMessage message) {
    boolean granted = message.type() == Protocol.ROLE_REPLY;
    if (message.xid() == awaited && (granted || message.type() == Protocol.ERROR)) {
      slave = granted;
      outbox.send(Requests.configuration(++xid, false));
      packets.watch();
    }
  }
}
