package io.heddle.openflow;

import io.heddle.model.counter.RowCount;
import io.heddle.model.net.Address;
import io.heddle.model.net.Durations;
import io.heddle.openflow.SwitchState.Role;
import io.heddle.openflow.message.PacketIn;
import io.heddle.openflow.message.Protocol;
import io.heddle.openflow.message.Requests;
import io.heddle.openflow.message.SwitchError;
import io.heddle.openflow.wire.ChannelEnd;
import io.heddle.openflow.wire.ChannelReceiver;
import io.heddle.openflow.wire.OpenflowChannel;
import io.heddle.openflow.wire.OpenflowMessage;
import io.heddle.runtime.Alarm;
import io.heddle.runtime.Scheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * One OpenFlow connection. Does the handshake, reads the datapath ID and keeps the connection
 * alive. Once the chassis is known, a {@link SwitchSession} or a {@link SlaveSession} handles its
 * messages.
 */
final class OpenflowConnection implements ChannelReceiver {
  private enum Greeting {
    HELLO,
    FEATURES,
    /** The datapath ID is known; the switchboard assigns the chassis. */
    DONE,
    /** The switch cannot be used. The connection is closed after a pause, so that it reconnects. */
    HELD
  }

  /** The ticks for echo requests in one keepalive time. */
  private static final int PROBE_TICKS = 5;

  private final OpenflowChannel channel;
  private final Outbox outbox;
  private final Switchboard board;
  private final OpenflowSettings settings;
  private final Scheduler scheduler;
  private final CompletableFuture<Void> ended = new CompletableFuture<>();
  private final Alarm alarm;
  private Greeting greeting = Greeting.HELLO;
  private Optional<UUID> chassis = Optional.empty();

  /** Present while this member owns the chassis. */
  private Optional<SwitchSession> session = Optional.empty();

  /** Present while another member owns the chassis. */
  private Optional<SlaveSession> standby = Optional.empty();

  /** Last transaction ID used by earlier sessions and standbys. */
  private int xid;

  private volatile Optional<PacketDuty> packets = Optional.empty();
  private Optional<String> datapathId = Optional.empty();
  private long since;
  private volatile long heard;
  private long askedAt;
  private boolean reported;

  private volatile SwitchState state;

  OpenflowConnection(OpenflowChannel channel, Switchboard board) {
    this.channel = channel;
    this.outbox = new Outbox(channel);
    this.board = board;
    this.settings = board.shared().settings();
    this.scheduler = board.shared().scheduler();
    this.since = scheduler.nanos();
    this.heard = since;
    this.askedAt = since;
    this.alarm =
        board.shared().alarm(() -> channel.executor().execute(channel.guarded(this::check)));
    publish(true);
  }

  void start() {
    channel.divert(this::takesUrgent);
    channel.sendNow(Requests.hello());
    alarm.soon();
  }

  /** For the deadlines of the connection and its session. */
  Alarm alarm() {
    return alarm;
  }

  OpenflowChannel channel() {
    return channel;
  }

  /** Completes when the switchboard knows that the connection has ended. */
  CompletableFuture<Void> whenEnded() {
    return ended;
  }

  SwitchState state() {
    var last = state;
    return packets
        .flatMap(PacketDuty::counts)
        .map(
            counts ->
                last.withPunts(counts.withMetered(last.punts().limited(), last.punts().searches())))
        .orElse(last);
  }

  String remote() {
    return address() + ":" + channel.remote().getPort();
  }

  /** Returns the IP address of the switch's host. */
  String address() {
    var address = channel.remote();
    var host =
        address.getAddress() == null
            ? address.getHostString()
            : address.getAddress().getHostAddress();
    return host.contains(":") ? "[" + host + "]" : host;
  }

  /**
   * Whether the switch has the certificate of this chassis, or without TLS one of its addresses.
   */
  boolean mayServe(UUID chassis) {
    var directory = board.directory();
    var from = Address.ip(channel.remote().getAddress().getAddress());
    return channel
        .peer()
        .map(peer -> peer.is(directory.name(chassis)))
        .orElseGet(() -> directory.admits(chassis, from, settings.admission()));
  }

  /** Assigns the connection to a chassis. Must run on the connection's executor. */
  void assign(UUID to) {
    chassis = Optional.of(to);
    packets = Optional.of(new PacketDuty(channel, to, board.shared().packets(), this::resigned));
    divided();
  }

  /** Applies the current chassis ownership. Must run on the connection's executor. */
  void divided() {
    if (ended.isDone() || chassis.isEmpty()) {
      return;
    }
    var ownership = board.directory().ownership();
    if (ownership.owns(board.directory().name(chassis.get()))) {
      drive(chassis.get(), board.directory().generation(chassis.get()));
    } else {
      standBy(board.directory().generation(chassis.get()));
    }
    publish(true);
  }

  private void drive(UUID owned, long generation) {
    if (session.isPresent()) {
      session.get().renew(generation);
      return;
    }
    standby.ifPresent(s -> xid = s.xid());
    standby = Optional.empty();
    session = Optional.of(new SwitchSession(this, outbox, board, owned, generation, xid));
    session.get().start();
  }

  private void standBy(long generation) {
    if (standby.isEmpty()) {
      session.ifPresent(this::giveUp);
      session = Optional.empty();
      standby = Optional.of(new SlaveSession(outbox, packets(), settings, alarm, xid));
    }
    standby.get().ask(generation);
  }

  /**
   * Reads what the switch has counted for rows. Fails unless this member controls the switch. Must
   * run on the connection's executor.
   */
  void count(Set<UUID> rows, CompletableFuture<Map<UUID, RowCount>> result) {
    session.ifPresentOrElse(
        controlling -> controlling.count(rows, result),
        () ->
            result.completeExceptionally(new IllegalStateException("another member controls it")));
  }

  private void giveUp(SwitchSession driving) {
    packets().demoted();
    xid = driving.end(false);
    board.losesControl(driving, channel);
  }

  /** Present once the chassis is known. */
  PacketDuty packets() {
    return packets.orElseThrow();
  }

  private void resigned() {
    channel.later(
        Duration.ZERO,
        () -> {
          standby.ifPresent(SlaveSession::wasDeputy);
          standby.ifPresent(slave -> divided());
        });
  }

  /**
   * Takes the messages that must not wait for bulk work. Packet-ins are discarded while the chassis
   * is unknown. Runs on the network thread.
   */
  private boolean takesUrgent(OpenflowMessage message) {
    heard = scheduler.nanos();
    if (message.type() == Protocol.ECHO_REQUEST) {
      channel.sendNow(Requests.echoReply(message));
      return true;
    }
    return message.type() == Protocol.ECHO_REPLY
        || packets.map(duty -> duty.takes(message)).orElseGet(() -> PacketIn.is(message));
  }

  @Override
  public void received(OpenflowMessage message) {
    // Reading pauses while many messages wait, so the switch cannot be heard then.
    heard = scheduler.nanos();
    if (session.isPresent()) {
      session.get().received(message);
    } else if (standby.isPresent()) {
      standby.get().received(message);
    } else {
      greet(message);
      alarm.soon();
    }
    publish(true);
  }

  private void greet(OpenflowMessage message) {
    if (greeting == Greeting.HELLO && message.type() == Protocol.HELLO) {
      hello(message);
    } else if (greeting == Greeting.FEATURES && message.type() == Protocol.FEATURES_REPLY) {
      greeting = Greeting.DONE;
      since = scheduler.nanos();
      datapathId = Optional.of("%016x".formatted(message.body().getLong()));
      board.identified(this, datapathId.get());
    } else if (greeting != Greeting.HELD && message.type() == Protocol.ERROR) {
      channel.fail("it answered with the error " + SwitchError.of(message));
    } else if (greeting == Greeting.HELLO) {
      channel.fail("its first message is not a hello");
    }
  }

  private void hello(OpenflowMessage message) {
    if (supportsOpenflow13(message)) {
      greeting = Greeting.FEATURES;
      since = scheduler.nanos();
      outbox.send(Requests.features(1));
      return;
    }
    outbox.send(Requests.helloFailed("OpenFlow 1.3 only"));
    greeting = Greeting.HELD;
    since = scheduler.nanos();
    board.report(remote(), "it does not support OpenFlow 1.3: check the bridge's protocols");
  }

  /** Checks the version bitmap, or the header's version if there is no bitmap (section 7.5.1). */
  private static boolean supportsOpenflow13(OpenflowMessage hello) {
    var elements = hello.body();
    while (elements.remaining() >= 4) {
      int type = elements.getShort(elements.position()) & 0xffff;
      int length = elements.getShort(elements.position() + 2) & 0xffff;
      if (length < 4 || length > elements.remaining()) {
        throw new IllegalArgumentException("a hello element of " + length + " bytes");
      }
      if (type == Protocol.HELLO_VERSION_BITMAP && length >= 8) {
        return (elements.getInt(elements.position() + 4) & 1 << Protocol.VERSION) != 0;
      }
      skip(elements, (length + 7) / 8 * 8);
    }
    return hello.version() >= Protocol.VERSION;
  }

  private static void skip(ByteBuffer buffer, int bytes) {
    buffer.position(Math.min(buffer.limit(), buffer.position() + bytes));
  }

  /** Called when receipts are needed also without packets. */
  void beginPulses() {
    packets.ifPresent(PacketDuty::check);
  }

  /** Does what is due. Because of the echoes, it runs at least once in each keepalive time. */
  private void check() {
    if (ended.isDone()) {
      return;
    }
    if (greeting == Greeting.HELLO) {
      since = channel.greetedAt();
    } else {
      keepAlive();
    }
    if (session.isPresent()) {
      session.get().check();
      publish(true);
    } else if (standby.isEmpty()) {
      checkGreeting();
    } else if (standby.get().due()) {
      divided();
    }
  }

  private void checkGreeting() {
    switch (greeting) {
      case HELLO, FEATURES -> {
        if (channel.hasUnread()) {
          alarm.soon();
        } else if (hasWaited(settings.handshakeLimit())) {
          channel.failForNow(
              "it did not complete the handshake within "
                  + Durations.text(settings.handshakeLimit()));
        }
      }
      case HELD -> {
        if (hasWaited(settings.retry())) {
          channel.close("to try again");
        }
      }
      case DONE -> handleUnknownSwitch();
    }
  }

  private boolean hasWaited(Duration time) {
    return alarm.isDue(since + time.toNanos());
  }

  /** The switch has its time to answer even if a busy member asks late. */
  private void keepAlive() {
    if (askedAt - heard <= 0 && alarm.isDue(probeAfter(heard))) {
      askedAt = scheduler.nanos();
      channel.sendNow(Requests.echo(0));
    }
    alarm.at(probeAfter(scheduler.nanos()));
    long patience = settings.silenceLimit().minus(settings.keepalive()).toNanos();
    if (askedAt - heard > 0
        && alarm.isDue(askedAt + patience)
        && alarm.isDue(heard + settings.silenceLimit().toNanos())) {
      channel.failForNow("it sent nothing for " + Durations.text(settings.silenceLimit()));
    }
  }

  /** The last tick within the keepalive time. Many switches share it, so threads wake rarely. */
  private long probeAfter(long nanos) {
    long keepalive = settings.keepalive().toNanos();
    return nanos + keepalive - Math.floorMod(nanos, keepalive / PROBE_TICKS);
  }

  private void handleUnknownSwitch() {
    if (hasWaited(settings.strangerLimit())) {
      channel.close("no chassis has its datapath id");
    } else if (!reported && hasWaited(settings.strangerGrace())) {
      reported = true;
      board.report(remote(), board.directory().whyUnknown(datapathId.orElseThrow()));
    }
  }

  @Override
  public void closed(ChannelEnd ending) {
    alarm.end();

    session.ifPresent(driving -> driving.end(true));
    publish(false);
    packets.ifPresent(PacketDuty::end);
    board.ended(this, ending);
    ended.complete(null);
  }

  private void publish(boolean connected) {
    var now =
        new SwitchState(
            chassis,
            datapathId,
            connected,
            remote(),
            connected ? role() : Role.NONE,
            0,
            0,
            0,
            // Until the end, state() has newer counts.
            packets.filter(any -> !connected).flatMap(PacketDuty::counts).orElse(PuntCounts.NONE),
            Optional.empty(),
            Optional.empty());
    state = session.map(controlling -> controlling.state(now)).orElse(now);
  }

  private Role role() {
    if (session.filter(SwitchSession::master).isPresent()) {
      return Role.MASTER;
    }
    return standby.filter(SlaveSession::slave).isPresent() ? Role.SLAVE : Role.NONE;
  }

  /** See {@link PacketDuty#leave}. */
  CompletableFuture<Void> leave() {
    return packets.map(PacketDuty::leave).orElse(CompletableFuture.completedFuture(null));
  }
}
