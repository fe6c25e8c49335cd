package io.heddle.it.simulation;

import com.google.common.net.InetAddresses;
import io.heddle.runtime.Loop;
import io.heddle.runtime.VirtualScheduler;
import io.heddle.runtime.VirtualTime;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;

/** The network between machines, which are known by their IP addresses. */
final class Wires {
  private static final Duration LATENCY = Duration.ofMillis(1);
  private static final Duration RETRANSMISSION = Duration.ofMillis(400);
  private static final Duration LATE = Duration.ofMillis(400);

  private static final int FIRST_PORT = 30_000;

  /** The part of the messages that a bad link loses. */
  private static final double LOSS = 0.15;

  /** Takes a connection at a port. */
  interface Listener {
    void accepted(End end);
  }

  private record Way(String from, String to) {}

  private record Port(Loop thread, Listener listener) {}

  private final VirtualScheduler kernel;
  private final Map<String, Port> ports = new HashMap<>();
  private final Set<End> open = new LinkedHashSet<>();

  /** When each way was cut. */
  private final Map<Way, Long> cut = new HashMap<>();

  private final Set<String> bad = new HashSet<>();
  private final Map<String, LongAdder> sent = new HashMap<>();
  private int connections;

  Wires(VirtualTime time) {
    this.kernel = time.process();
  }

  /** The number of messages that a machine has sent. One write of many flows counts once. */
  long sentBy(String machine) {
    return counter(machine).sum();
  }

  long connectionsOf(String machine) {
    return open.stream().filter(end -> end.machine.equals(machine)).count();
  }

  private LongAdder counter(String machine) {
    return sent.computeIfAbsent(machine, first -> new LongAdder());
  }

  /** Drops all packets in one direction. */
  void cut(String from, String to) {
    cut.putIfAbsent(new Way(from, to), kernel.nanos());
  }

  /** Delays the packets from and to a machine, and loses some. */
  void spoil(String machine) {
    bad.add(machine);
  }

  void mend() {
    cut.clear();
    bad.clear();
  }

  boolean passes(String from, String to) {
    return cut.isEmpty() || !cut.containsKey(new Way(from, to));
  }

  /** How long packets have not passed in one of the directions. */
  Duration cutFor(String one, String other) {
    long now = kernel.nanos();
    return Duration.ofNanos(
        Math.max(
            now - cut.getOrDefault(new Way(one, other), now),
            now - cut.getOrDefault(new Way(other, one), now)));
  }

  /** Whether packets pass quickly in both directions. */
  boolean isGood(String one, String other) {
    return passes(one, other) && passes(other, one) && !isSpoiled(one, other);
  }

  private boolean isSpoiled(String one, String other) {
    return !bad.isEmpty() && (bad.contains(one) || bad.contains(other));
  }

  /**
   * @param thread gets all events of the accepted connections
   */
  void listen(String machine, int port, Loop thread, Listener listener) {
    ports.put(machine + ":" + port, new Port(thread, listener));
  }

  /** Closes a port and its connections. */
  void unlisten(String machine, int port) {
    ports.remove(machine + ":" + port);
    closeAll(end -> end.machine.equals(machine) && end.port == port);
  }

  /** Closes all ports and connections of a machine, as its kernel does when a process ends. */
  void reset(String machine) {
    ports.keySet().removeIf(port -> port.startsWith(machine + ":"));
    closeAll(end -> end.machine.equals(machine));
  }

  /** Closes the connections to a port of all machines. */
  void disconnect(int port) {
    closeAll(end -> end.port == port);
  }

  private void closeAll(Predicate<End> chosen) {
    open.stream().filter(chosen).toList().forEach(End::close);
  }

  /**
   * Begins a TCP connection. If nothing listens at the port, the peer closes it.
   *
   * @param thread gets all events of the returned end
   */
  End connect(String from, Loop thread, String to, int port) {
    var client = new End(from, FIRST_PORT + connections++ % FIRST_PORT, to);
    var server = new End(to, port, from);
    client.peer = server;
    server.peer = client;
    client.thread = thread;
    client.out.send(
        () -> {
          var listening = ports.get(to + ":" + port);
          if (listening == null) {
            server.close();
          } else {
            server.thread = listening.thread();
            server.thread.execute(() -> server.take(() -> listening.listener().accepted(server)));
          }
        });
    return client;
  }

  /** Returns a way for messages that keep their order, but may be lost. */
  Executor datagrams(String from, String to) {
    return new Pipe(from, to, false)::send;
  }

  /** One end of a TCP connection. A message is a task that runs on the thread of the other end. */
  final class End {
    private final String machine;
    private final int port;
    private final Pipe out;
    private End peer;
    private Loop thread;
    private Runnable ended = () -> {};
    private boolean closed;
    private long heard = kernel.nanos();

    private End(String machine, int port, String to) {
      this.machine = machine;
      this.port = port;
      this.out = new Pipe(machine, to, true);
      open.add(this);
    }

    End peer() {
      return peer;
    }

    String machine() {
      return machine;
    }

    InetSocketAddress address() {
      return new InetSocketAddress(InetAddresses.forString(machine), port);
    }

    boolean isOpen() {
      return !closed;
    }

    /** The time since the last message. */
    Duration silence() {
      return Duration.ofNanos(kernel.nanos() - heard);
    }

    /** Sets what runs on this end's thread once either end has closed the connection. */
    void onEnd(Runnable action) {
      ended = action;
    }

    void send(Runnable message) {
      if (isOpen()) {
        out.send(() -> peer.arrive(message));
      }
    }

    void close() {
      if (!closed) {
        closed = true;
        open.remove(this);
        out.send(() -> peer.arrive(peer::close));
        if (thread != null) {
          thread.execute(() -> ended.run());
        }
      }
    }

    private void arrive(Runnable message) {
      if (isOpen()) {
        thread.execute(() -> take(message));
      }
    }

    private void take(Runnable message) {
      if (isOpen()) {
        heard = kernel.nanos();
        message.run();
      }
    }
  }

  /** One direction between two machines. */
  private final class Pipe {
    private final String from;
    private final String to;
    private final boolean reliable;
    private final LongAdder count;
    private final Loop wire = kernel.loop("wire");
    private final SplittableRandom random = new SplittableRandom(kernel.random().nextLong());
    private final Queue<Runnable> messages = new ArrayDeque<>();

    Pipe(String from, String to, boolean reliable) {
      this.from = from;
      this.to = to;
      this.reliable = reliable;
      this.count = counter(from);
    }

    void send(Runnable message) {
      count.increment();
      messages.add(message);
      if (messages.size() == 1) {
        transmit(isBad() ? LATE : LATENCY);
      }
    }

    private boolean isBad() {
      return isSpoiled(from, to);
    }

    private void transmit(Duration longest) {
      wire.after(Duration.ofNanos(random.nextLong(longest.toNanos())), this::deliver);
    }

    private void deliver() {
      while (!messages.isEmpty()) {
        boolean lost = !passes(from, to) || (isBad() && random.nextDouble() < LOSS);
        if (lost && reliable) {
          transmit(RETRANSMISSION);
          return;
        }
        var message = messages.remove();
        if (!lost) {
          message.run();
        }
      }
    }
  }
}
