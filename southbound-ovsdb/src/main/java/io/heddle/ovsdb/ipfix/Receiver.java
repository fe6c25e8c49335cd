package io.heddle.ovsdb.ipfix;

import io.heddle.model.observation.Cause;
import io.heddle.model.observation.Mark;
import io.heddle.model.observation.ObservationLimits;
import io.heddle.model.observation.Observations;
import io.heddle.model.observation.SampleNames;
import io.heddle.model.observation.SampledPacket;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.runtime.BackgroundTasks;
import io.heddle.v1.Chassis;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads samples from a UDP socket on its own thread, and adds them to the sums. Beyond its rate it
 * pauses, so that the kernel discards datagrams and the sequence numbers show the loss.
 */
final class Receiver implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Receiver.class);
  private static final int DATAGRAM_BYTES = 2_048;
  private static final int BUFFER_BYTES = 4 << 20;

  /** The rate is kept in this many intervals per second. */
  private static final int INTERVALS = 20;

  private final DatagramSocket socket;
  private final Store store;
  private final Observations observations;
  private final Exporters exporters;
  private volatile SampleNames names;

  /**
   * @throws SocketException if the address is not available
   */
  Receiver(InetSocketAddress listen, Store store, Observations observations)
      throws SocketException {
    this.socket = new DatagramSocket(listen);
    this.store = store;
    this.observations = observations;
    this.exporters = new Exporters(observations);
    socket.setReceiveBufferSize(BUFFER_BYTES);
    BackgroundTasks.daemon("heddle-ipfix").newThread(this::run).start();
  }

  int port() {
    return socket.getLocalPort();
  }

  String token(UUID chassis) {
    return exporters.token(chassis);
  }

  private void run() {
    // Commits wait here while the index is built, so that the store does not.
    var commits = Executors.newSingleThreadExecutor(BackgroundTasks.daemon("heddle-ipfix-names"));
    var begun = new CompletableFuture<SampleNames>();
    commits.execute(begun::join);
    try (var subscription =
        store.subscribe((after, changes) -> commits.execute(() -> follow(after, changes)))) {
      names = new SampleNames(subscription.from());
      begun.complete(names);
      receiveAll();
    } catch (IOException e) {
      if (!socket.isClosed()) {
        LOG.error("Samples can no longer be received", e);
      }
    } finally {
      begun.complete(names);
      commits.shutdown();
    }
  }

  private void follow(Snapshot after, List<Change> changes) {
    names.committed(after, changes);
    changes.stream()
        .filter(change -> change.kind().type() == Chassis.class && change.after().isEmpty())
        .forEach(change -> exporters.remove(change.uuid()));
  }

  private void receiveAll() throws IOException {
    var datagram = new DatagramPacket(new byte[DATAGRAM_BYTES], DATAGRAM_BYTES);
    while (true) {
      long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(1) / INTERVALS;
      for (int i = 0; i < ObservationLimits.RECORDS_PER_SECOND / INTERVALS; i++) {
        datagram.setLength(DATAGRAM_BYTES);
        socket.receive(datagram);
        var bytes = ByteBuffer.wrap(datagram.getData(), 0, datagram.getLength());
        if (IpfixMessage.read(bytes).filter(m -> take(m, datagram.getSocketAddress())).isEmpty()) {
          observations.refused();
        }
      }
      LockSupport.parkNanos(end - System.nanoTime());
    }
  }

  /** Returns whether the message is acceptable. */
  private boolean take(IpfixMessage message, SocketAddress from) {
    if (message.flow().isEmpty()) {
      if (message.data()) {
        exporters.statistics(from, message.sequence());
      }
      return true;
    }
    var flow = message.flow().get();
    var chassis = exporters.sender(flow.exporter(), from, message.sequence());
    var mark = Mark.read(flow.sourceMac(), flow.destinationMac());
    if (chassis.isEmpty() || mark.isEmpty()) {
      return false;
    }
    var sample =
        new SampledPacket(
            chassis.get(),
            mark.get(),
            mark.get().cause() == Cause.NO_PORT ? flow.ingress() : "",
            flow.source(),
            flow.destination(),
            flow.protocol(),
            flow.port());
    observations.add(sample, flow.point(), names);
    return true;
  }

  @Override
  public void close() {
    socket.close();
  }
}
