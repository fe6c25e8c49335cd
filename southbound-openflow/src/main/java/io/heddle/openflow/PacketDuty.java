package io.heddle.openflow;

import io.heddle.framework.flow.Meter;
import io.heddle.framework.flow.Table;
import io.heddle.framework.punt.PacketInReceiver;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.openflow.message.PacketIn;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Receipt;
import io.heddle.openflow.message.Requests;
import io.heddle.openflow.wire.OpenflowChannel;
import io.heddle.openflow.wire.OpenflowMessage;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this member handles the packet-ins of one switch. The master does, and confirms
 * them by {@link Receipt}s. Another member keeps them until it sees such a receipt. If none comes,
 * it requests the role "equal" (OpenFlow 1.3.5 section 6.3.6), which may send packets and needs no
 * generation ID. It then answers as a deputy until another member sends a receipt. A deputy changes
 * no flows.
 *
 * <p>Thread-safe. It does not use the connection's executor, where bulk work may wait.
 */
final class PacketDuty {
  private static final Logger LOG = LoggerFactory.getLogger(PacketDuty.class);

  /** The transaction ID of a deputy's role request; sessions count from 1. */
  private static final int XID = 0;

  private enum Duty {
    NONE,
    /** The role of a deputy is requested. */
    ASKED,
    DEPUTY,
    /** Another member answers again, and the deputy finishes the packets that it has taken. */
    RELIEVED,
    MASTER,
    ENDED
  }

  /** The parts that all connections share. */
  record Shared(
      ChassisDirectory directory,
      Deputies deputies,
      PacketInReceiver receiver,
      Executor pool,
      Loop clock,
      Scheduler scheduler) {}

  private final OpenflowChannel channel;
  private final UUID chassis;
  private final Shared shared;
  private final Deputies deputies;
  private final Runnable resigned;
  private final Receipts receipts;
  private final UnconfirmedPackets unconfirmed;
  private final Scheduler scheduler;
  private final Alarm alarm;
  private Duty duty = Duty.NONE;
  private long relievedUntil;
  private volatile OptionalLong lastPacket = OptionalLong.empty();

  /**
   * Whether the switch has refused or read all messages of an earlier session. Before that, the
   * role of a deputy would let an outdated bundle take effect.
   */
  private boolean watching;

  private volatile Optional<SwitchPackets> served = Optional.empty();

  /**
   * @param resigned called when the member should be a slave again; must only schedule work
   */
  PacketDuty(OpenflowChannel channel, UUID chassis, Shared shared, Runnable resigned) {
    this.channel = channel;
    this.chassis = chassis;
    this.shared = shared;
    this.scheduler = shared.scheduler();
    this.deputies = shared.deputies();
    this.resigned = resigned;
    this.alarm =
        Alarm.aligned(shared.clock(), scheduler::nanos, SessionResources.TICK, this::check);
    this.receipts = new Receipts(channel, scheduler);
    this.unconfirmed = new UnconfirmedPackets(scheduler.nanos());
  }

  Optional<PuntCounts> counts() {
    return served.map(SwitchPackets::counts);
  }

  /** When the master got the last packet-in, apart from the probes of tunnels. */
  OptionalLong lastPacket() {
    return lastPacket;
  }

  /** Called when the switch has answered a role request that did not make this member master. */
  synchronized void watch() {
    if (!watching) {
      watching = true;
      alarm.soon();
      unconfirmed.excuse(scheduler.nanos());
    }
  }

  /** Called before the role of master is requested, which a later request would undo. */
  synchronized void claiming() {
    watching = false;
    if (duty == Duty.ASKED) {
      duty = Duty.NONE;
    }
  }

  /** Runs the request for the role of slave, unless it would end the work of a deputy. */
  synchronized void unlessDeputy(Runnable request) {
    if (duty != Duty.ASKED && duty != Duty.DEPUTY && duty != Duty.RELIEVED) {
      request.run();
    }
  }

  /** Called when the switch has made this member its master. */
  synchronized void promoted() {
    if (duty != Duty.MASTER && duty != Duty.ENDED) {
      stop();
      duty = Duty.MASTER;
      var packets = serve();
      shared.receiver().connected(chassis, packets);
      unconfirmed.take().forEach(packets::add);
    }
  }

  /** Called when this member is not the master, or soon no longer. */
  synchronized void demoted() {
    if (duty == Duty.MASTER) {
      sendReceipts();
      stop();
    }
  }

  /**
   * Makes the switch forget the heartbeats, so that DNS bypasses the controller at once. Completes
   * when that is sent.
   */
  synchronized CompletableFuture<Void> leave() {
    var sent = new CompletableFuture<Void>();
    if (served.isEmpty()) {
      sent.complete(null);
    } else {
      end();
      channel.sendNow(Requests.clear(XID, Table.PRESENT));
      channel.sendNow(Requests.clear(XID, Table.DNS_READER), () -> sent.complete(null));
    }
    return sent;
  }

  /** Called when the connection has ended. */
  synchronized void end() {
    stop();
    duty = Duty.ENDED;
    alarm.end();
  }

  private SwitchPackets serve() {
    var packets =
        new SwitchPackets(channel, chassis, shared.receiver(), shared.pool(), this::handled);
    served = Optional.of(packets);
    alarm.soon();
    return packets;
  }

  private void stop() {
    served.ifPresent(SwitchPackets::end);
    served = Optional.empty();
    duty = Duty.NONE;
    alarm.soon();
  }

  private boolean isShared(PuntedPacket packet) {
    return deputies.exist() && shared.receiver().deputizes(packet.why().reason());
  }

  private void handled(PuntedPacket packet) {
    if (isShared(packet)) {
      receipts.add(packet);
      alarm.soon();
    }
  }

  private synchronized boolean isMaster() {
    return duty == Duty.MASTER;
  }

  /**
   * Takes a message if it is a packet-in or the reply to a deputy. The master's session gets the
   * probes of connection tracking instead. Runs on the network thread.
   */
  boolean takes(OpenflowMessage message) {
    if (PacketIn.is(message)) {
      var in = PacketIn.of(message);
      if (in.probe().isPresent()) {
        return !isMaster();
      }
      var copied = in.copied();
      if (copied.isEmpty()) {
        in.receipt().ifPresentOrElse(this::confirm, () -> take(in.punted()));
      } else if (isMaster()) {
        shared.receiver().copied(chassis, copied.get());
      }
      return true;
    }
    boolean granted = message.type() == Protocol.ROLE_REPLY && message.xid() == XID;
    if (granted) {
      granted();
    }
    return granted;
  }

  private synchronized void take(Optional<PuntedPacket> read) {
    if (duty == Duty.MASTER) {
      var packets = served.orElseThrow();
      read.ifPresentOrElse(packets::add, packets::unreadable);
      if (read.filter(packet -> packet.why().reason().meter() != Meter.TUNNEL_PROBES).isPresent()) {
        lastPacket = OptionalLong.of(scheduler.nanos());
      }
    } else if (duty == Duty.DEPUTY) {
      read.filter(this::isShared).ifPresent(served.orElseThrow()::add);
    } else if (read.filter(this::isShared).isPresent()) {
      unconfirmed.add(read.get(), scheduler.nanos());
      alarm.after(Deputies.PATIENCE);
    }
  }

  private synchronized void confirm(Receipt receipt) {
    if (receipts.isOwn(receipt)) {
      return;
    }
    unconfirmed.confirm(receipt, scheduler.nanos());
    if (duty == Duty.DEPUTY) {
      LOG.info("{}: another member answers its packets again", shared.directory().name(chassis));
      // An overloaded owner may have dropped those packets.
      duty = Duty.RELIEVED;
      relievedUntil = scheduler.nanos() + Deputies.PATIENCE.toNanos();
      alarm.at(relievedUntil);
    }
  }

  private void resign() {
    stop();
    resigned.run();
  }

  /** The reply comes after all receipts that a slow member had not read when it asked. */
  private synchronized void granted() {
    if (duty != Duty.ASKED) {
      return;
    }
    if (!isOverdue()) {
      resign();
      return;
    }
    LOG.info(
        "{}: its owner does not answer its packets, so this member does",
        shared.directory().name(chassis));
    duty = Duty.DEPUTY;
    var packets = serve();
    shared.receiver().deputized(chassis, packets);
    unconfirmed.take().forEach(packets::add);
  }

  /** Does what is due, and sets the alarm for the rest. */
  synchronized void check() {
    if (duty == Duty.MASTER || duty == Duty.DEPUTY) {
      sendReceipts();
      deputies.pulses().ifPresent(since -> alarm.at(receipts.nextPulse()));
    } else if (duty == Duty.RELIEVED && alarm.isDue(relievedUntil)) {
      resign();
    } else if (duty == Duty.NONE && watching && isOverdue()) {
      duty = Duty.ASKED;
      channel.sendNow(Requests.role(XID, Protocol.ROLE_EQUAL, 0));
    }
  }

  private void sendReceipts() {
    receipts.sendDue(deputies.pulses().isPresent(), scheduler.nanos());
  }

  /** The delay is costly, and rarely needed. */
  private boolean isOverdue() {
    return unconfirmed
        .deadlines(deputies.pulses())
        .anyMatch(due -> alarm.isDue(due) && alarm.isDue(due + deputies.delay(chassis).toNanos()));
  }
}
