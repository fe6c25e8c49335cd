package io.heddle.northbound.bgp;

import com.google.common.hash.Hashing;
import io.heddle.model.bgp.AddressFamily;
import io.heddle.northbound.bgp.wire.Capabilities;
import io.heddle.northbound.bgp.wire.Encoding;
import io.heddle.northbound.bgp.wire.MalformedException;
import io.heddle.northbound.bgp.wire.Message;
import io.heddle.northbound.bgp.wire.Message.Notification;
import io.heddle.northbound.bgp.wire.Messages;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timer;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * One TCP connection with a peer: the exchange of OPEN messages, and the timers (RFC 4271 section
 * 8). Members only connect, so connections cannot collide.
 */
final class Connection implements PeerSockets.Receiver {
  /** Called on the speaker's thread; nothing follows {@link #ended}. */
  interface Events {
    void established(Agreement agreement);

    /** Gets the messages about routes. */
    void received(Message message);

    /** All messages that have arrived are read. */
    void paused();

    /** The connection accepts more messages. */
    void writable();

    void ended(SessionFault why);
  }

  /**
   * The result of the OPEN messages.
   *
   * @param identifier this member's BGP identifier
   * @param peer what the peer supports
   * @param restart the peer's graceful restart, if both have offered it
   */
  record Agreement(
      int identifier,
      Encoding sending,
      Encoding receiving,
      Capabilities peer,
      Optional<Capabilities.Restart> restart) {
    /** The families and capabilities in use, for users. */
    List<String> names() {
      var names = new ArrayList<String>();
      sending.families().stream().sorted().map(AddressFamily::text).forEach(names::add);
      if (!sending.withPathIds().isEmpty()) {
        names.add("add-path");
      }
      restart.ifPresent(offered -> names.add("graceful-restart"));
      return names;
    }
  }

  /** The states of RFC 4271. */
  enum State {
    IDLE("Idle"),
    CONNECT("Connect"),
    OPEN_SENT("OpenSent"),
    OPEN_CONFIRM("OpenConfirm"),
    ESTABLISHED("Established");

    final String text;

    State(String text) {
      this.text = text;
    }
  }

  /** A third of the hold time is divided into so many ticks, each of which checks the timers. */
  private static final int TICKS_PER_KEEPALIVE = 10;

  private final PeerProfile.Transport settings;
  private final Capabilities own;
  private final String member;
  private final Events events;
  private final Scheduler scheduler;
  private final PeerSockets sockets;
  private Optional<PeerSockets.Socket> socket = Optional.empty();
  private Optional<Agreement> agreement = Optional.empty();
  private Timer timer = Timer.NONE;
  private State state = State.CONNECT;
  private int identifier;

  /** In nanoseconds; 0 for none. */
  private long holdTime;

  private long heard;
  private long keepaliveDue;

  /** When the connection was last seen to accept messages. */
  private long accepting;

  Connection(
      PeerProfile.Transport settings,
      boolean restarted,
      String member,
      PeerSockets sockets,
      Scheduler scheduler,
      Events events) {
    this.sockets = sockets;
    this.scheduler = scheduler;
    this.settings = settings;
    this.own = settings.capabilities(restarted);
    this.member = member;
    this.events = events;
  }

  void open() {
    try {
      socket = Optional.of(sockets.connect(settings, this));
    } catch (IOException e) {
      close(Objects.toString(e.getMessage(), e.toString()));
    }
  }

  State state() {
    return state;
  }

  boolean isWritable() {
    return state == State.ESTABLISHED && socket.orElseThrow().isWritable();
  }

  /** Whether the session lasts only because its hold time has not passed yet. */
  boolean isSilent() {
    return state == State.ESTABLISHED && socket.orElseThrow().isSilent();
  }

  void send(List<byte[]> messages) {
    if (!messages.isEmpty()) {
      socket.orElseThrow().send(messages);
    }
  }

  /** Ends the connection with a notification, after which the peer drops this member's routes. */
  void abort(Notification notification, String why) {
    if (state != State.IDLE && state != State.CONNECT) {
      send(List.of(Messages.notification(notification)));
    }
    end(SessionFault.found(notification, why));
  }

  /** Ends the connection as a restart does. */
  @Override
  public void close(String why) {
    end(SessionFault.ofSocket(why));
  }

  @Override
  public void connected(InetAddress address) {
    if (state != State.CONNECT) {
      return;
    }
    var local = address.getAddress();
    // Any number will do that differs from those of the other speakers in the AS (RFC 6286).
    identifier =
        local.length == Integer.BYTES
            ? ByteBuffer.wrap(local).getInt()
            : 1 << 24
                | Hashing.murmur3_32_fixed()
                        .newHasher()
                        .putBytes(local)
                        .putUnencodedChars(member)
                        .hash()
                        .asInt()
                    >>> 1;
    state = State.OPEN_SENT;
    hold(settings.holdTime());
    send(
        List.of(
            Messages.open(
                new Message.Open(settings.localAs(), settings.holdTime(), identifier, own))));
  }

  @Override
  public void read(ByteBuffer in) {
    try {
      if (state == State.IDLE) {
        in.position(in.limit());
      } else if (in.remaining() >= Messages.HEADER && in.remaining() >= Messages.length(in)) {
        heard = scheduler.nanos();
        received(Messages.read(in, agreement.map(Agreement::receiving).orElse(Encoding.NONE)));
      }
    } catch (MalformedException e) {
      abort(e.notification(), e.getMessage());
    }
  }

  @Override
  public void paused() {
    if (state == State.ESTABLISHED) {
      events.paused();
    }
  }

  @Override
  public void writabilityChanged() {
    accepting = scheduler.nanos();
    if (isWritable()) {
      events.writable();
    }
  }

  private void received(Message message) throws MalformedException {
    if (message instanceof Notification notification) {
      end(SessionFault.reported(notification));
    } else if (state == State.OPEN_SENT && message instanceof Message.Open open) {
      opened(open);
    } else if (state == State.OPEN_CONFIRM && message instanceof Message.Keepalive) {
      state = State.ESTABLISHED;
      events.established(agreement.orElseThrow());
    } else if (state != State.ESTABLISHED || message instanceof Message.Open) {
      // The subcodes of RFC 6608 follow the order of the states.
      throw new MalformedException(
          Notification.STATE,
          state.ordinal() - 1,
          "it sent an unexpected message in the state " + state.text);
    } else {
      events.received(message);
    }
  }

  private void opened(Message.Open open) throws MalformedException {
    if (open.as() != settings.peerAs()) {
      throw new MalformedException(
          Notification.OPEN,
          2,
          "it is in AS " + open.as() + ", but peer_as is " + settings.peerAs());
    }
    if (settings.internal() && open.identifier() == identifier) {
      throw new MalformedException(
          Notification.OPEN, 3, "its BGP identifier is this member's address");
    }
    var peer = open.capabilities();
    var sending = own.towards(peer, settings.internal());
    if (sending.families().isEmpty()) {
      throw new MalformedException(Notification.OPEN, 7, "it has none of the row's families");
    }
    agreement =
        Optional.of(
            new Agreement(
                identifier,
                sending,
                peer.towards(own, settings.internal()),
                peer,
                peer.restart().filter(offered -> own.restart().isPresent())));
    state = State.OPEN_CONFIRM;
    hold(Math.min(settings.holdTime(), open.holdTime()));
    send(List.of(Messages.keepalive()));
  }

  private void hold(int seconds) {
    timer.cancel();
    holdTime = TimeUnit.SECONDS.toNanos(seconds);
    heard = scheduler.nanos();
    accepting = heard;
    if (seconds > 0) {
      keepaliveDue = heard + holdTime / 3;
      timer =
          sockets.thread().every(Duration.ofNanos(holdTime / 3 / TICKS_PER_KEEPALIVE), this::tick);
    }
  }

  private void tick() {
    long now = scheduler.nanos();
    boolean accepts = socket.orElseThrow().isWritable();
    accepting = accepts ? now : accepting;

    if (now - heard >= holdTime) {
      abort(new Notification(Notification.HOLD_TIMER, 0), "it sent nothing for the hold time");
    } else if (now - accepting >= 2 * holdTime) {
      // RFC 9687
      close("it read nothing for twice the hold time");
    } else if (accepts && state != State.OPEN_SENT && now - keepaliveDue >= 0) {
      keepaliveDue = now + holdTime / 3 - (now - keepaliveDue) % (holdTime / 3);
      send(List.of(Messages.keepalive()));
    }
  }

  private void end(SessionFault why) {
    if (state != State.IDLE) {
      state = State.IDLE;
      timer.cancel();
      socket.ifPresent(PeerSockets.Socket::close);
      events.ended(why);
    }
  }
}
