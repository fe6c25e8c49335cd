package io.heddle.it.simulation;

import io.heddle.model.bgp.BgpLimits;
import io.heddle.northbound.bgp.PeerProfile;
import io.heddle.northbound.bgp.PeerSockets;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Timer;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;

/** A member's ends of BGP connections. */
final class SimulatedPeerSockets implements PeerSockets {
  private static final Duration CONNECTING = Duration.ofSeconds(10);

  private final String machine;
  private final SimulatedCluster cluster;
  private final Loop thread;

  SimulatedPeerSockets(String machine, SimulatedCluster cluster, Scheduler scheduler) {
    this.machine = machine;
    this.cluster = cluster;
    this.thread = scheduler.loop("bgp");
  }

  @Override
  public Loop thread() {
    return thread;
  }

  @Override
  public Socket connect(PeerProfile.Transport to, Receiver receiver) {
    var address = to.address().toString();
    var socket =
        new Connection(cluster.wires().connect(machine, thread, address, to.port()), receiver);
    socket.session =
        cluster.peerAt(address).expect(socket.end.peer(), socket::connected, socket::arrived);
    return socket;
  }

  @Override
  public void close() {
    thread.finish();
  }

  private final class Connection implements Socket {
    private final Wires.End end;
    private final Receiver receiver;
    private final Timer timeout;
    private SimulatedPeer.Session session;

    Connection(Wires.End end, Receiver receiver) {
      this.end = end;
      this.receiver = receiver;
      this.timeout = thread.after(CONNECTING, () -> receiver.close("connection timed out"));
      end.onEnd(() -> receiver.close("the peer closed the connection"));
    }

    @Override
    public boolean isWritable() {
      return true;
    }

    /** The peer's kernel answers TCP's probes unless a cable is cut. */
    @Override
    public boolean isSilent() {
      return cluster.wires().cutFor(machine, end.peer().machine()).compareTo(BgpLimits.SILENCE) > 0;
    }

    @Override
    public void send(List<byte[]> messages) {
      end.send(() -> messages.forEach(session::received));
    }

    @Override
    public void close() {
      end.close();
    }

    private void connected() {
      timeout.cancel();
      receiver.connected(end.address().getAddress());
    }

    private void arrived(byte[] message) {
      receiver.read(ByteBuffer.wrap(message));
      receiver.paused();
    }
  }
}
