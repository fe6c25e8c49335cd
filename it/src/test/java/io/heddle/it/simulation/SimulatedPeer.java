package io.heddle.it.simulation;

import com.google.common.collect.Sets;
import com.google.common.net.InetAddresses;
import io.heddle.northbound.bgp.wire.Hex;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Timer;
import io.heddle.runtime.VirtualScheduler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * A router with graceful restart (RFC 4724) that announces the default route by its own next hop.
 * It reads and writes the bytes of BGP without the speaker's codecs.
 */
final class SimulatedPeer {
  static final int AS = 65_001;
  static final Duration HOLD = Duration.ofSeconds(30);

  private static final int PORT = 179;
  private static final int HEADER = 19;
  private static final Duration RESTART = Duration.ofSeconds(120);

  /** The longest time from the start of a session until it sends its routes. */
  private static final Duration LOADING = Duration.ofSeconds(3);

  /** IPv4 unicast, the AS in four bytes, and graceful restart for 60 seconds. */
  private static final String CAPABILITIES = "01 04 00010001  41 04 0000fde9  40 06 003c 00010180";

  private final int number;
  private final SimulatedCluster cluster;
  private final VirtualScheduler scheduler;
  private final Loop thread;
  private final Map<Wires.End, Session> expected = new HashMap<>();

  /** The newest established session of each member, which may have ended. */
  private final Map<String, Session> sessions = new TreeMap<>();

  private final List<BiConsumer<String, String>> observers = new ArrayList<>();

  SimulatedPeer(int number, SimulatedCluster cluster) {
    this.number = number;
    this.cluster = cluster;
    this.scheduler = cluster.time().process();
    this.thread = scheduler.loop("bgp");
    cluster.wires().listen(address(), PORT, thread, end -> expected.remove(end).accepted());
  }

  String name() {
    return "leaf" + number;
  }

  String address() {
    return "192.0.2." + (200 + number);
  }

  String nextHop() {
    return "198.51.100." + (200 + number);
  }

  /** The networks that it has from a member, in hexadecimal digits with their length first. */
  Set<String> routes(String member) {
    return Optional.ofNullable(sessions.get(member))
        .map(session -> Sets.union(session.routes, session.stale).immutableCopy())
        .map(Set::copyOf)
        .orElse(Set.of());
  }

  /**
   * Announces further networks to all members that have a session, in the form of {@link #routes}.
   */
  void announce(List<String> networks) {
    sessions.values().forEach(session -> session.reach(String.join("", networks)));
  }

  /** Calls the observer with the member and the network whenever a member takes a route back. */
  void onWithdrawal(BiConsumer<String, String> observer) {
    observers.add(observer);
  }

  /**
   * Prepares for a connection.
   *
   * @param connected runs at the other end, as does the receiver of messages
   */
  Session expect(Wires.End end, Runnable connected, Consumer<byte[]> receiver) {
    var session = new Session(end, connected, receiver);
    expected.put(end, session);
    return session;
  }

  /** One connection with a member. */
  final class Session {
    private final Wires.End end;
    private final Runnable connected;
    private final Consumer<byte[]> receiver;
    private final Set<String> routes = new TreeSet<>();
    private final Set<String> stale = new TreeSet<>();
    private Timer keepalives = Timer.NONE;
    private boolean established;

    private Session(Wires.End end, Runnable connected, Consumer<byte[]> receiver) {
      this.end = end;
      this.connected = connected;
      this.receiver = receiver;
    }

    void received(byte[] message) {
      var body = ByteBuffer.wrap(message).position(HEADER);
      switch (message[HEADER - 1]) {
        case 1 -> {
          send(Hex.open((int) HOLD.toSeconds(), CAPABILITIES));
          send(Hex.message(4, ""));
        }
        case 2 -> update(body);
        case 3 -> {
          routes.clear();
          stale.clear();
          end.close();
        }
        default -> establish();
      }
    }

    private String member() {
      return end.peer().machine();
    }

    private void accepted() {
      end.send(connected);
      keepalives = thread.every(HOLD.dividedBy(3), this::keepAlive);
      end.onEnd(
          () -> {
            keepalives.cancel();
            thread.after(RESTART, () -> List.of(routes, stale).forEach(Set::clear));
          });
    }

    private void keepAlive() {
      if (end.silence().compareTo(HOLD) > 0) {
        end.close();
      } else if (established) {
        send(Hex.message(4, ""));
      }
    }

    private void establish() {
      if (!established) {
        established = true;
        cluster.story().tell(name() + " has a session with " + member());
        stale.addAll(routes(member()));
        Optional.ofNullable(sessions.put(member(), this)).ifPresent(former -> former.end.close());
        thread.after(
            Duration.ofNanos(scheduler.random().nextLong(LOADING.toNanos())), this::announce);
      }
    }

    private void announce() {
      reach("00");
      send(Hex.update("", "", ""));
    }

    private void reach(String networks) {
      var hop = HexFormat.of().formatHex(InetAddresses.forString(nextHop()).getAddress());
      send(Hex.update("", "40 01 01 00  40 02 06 02 01 0000fde9  40 03 04 " + hop, networks));
    }

    /** An empty update marks the end of the member's routes. */
    private void update(ByteBuffer body) {
      var withdrawn = networks(part(body));
      boolean last = !part(body).hasRemaining() && withdrawn.isEmpty();
      var reached = networks(body);
      routes.addAll(reached);
      stale.removeAll(reached);
      for (var network : last ? List.copyOf(stale) : withdrawn) {
        routes.remove(network);
        stale.remove(network);
        observers.forEach(observer -> observer.accept(member(), network));
      }
    }

    private void send(String hex) {
      end.send(() -> receiver.accept(Hex.bytes(hex)));
    }
  }

  private static ByteBuffer part(ByteBuffer body) {
    var bytes = new byte[body.getShort()];
    body.get(bytes);
    return ByteBuffer.wrap(bytes);
  }

  private static List<String> networks(ByteBuffer list) {
    var networks = new ArrayList<String>();
    while (list.hasRemaining()) {
      var bytes = new byte[1 + (list.get(list.position()) + 7) / 8];
      list.get(bytes);
      networks.add(HexFormat.of().formatHex(bytes));
    }
    return networks;
  }
}
