package io.heddle.northbound.bgp;

import com.google.protobuf.ByteString;
import io.heddle.runtime.Loop;
import io.heddle.runtime.VirtualTime;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;

/** Scripted peers in virtual time, which passes while a peer waits for a member. */
final class VirtualPeers {
  private final VirtualTime time;

  /** The connections that no peer has accepted yet, by port. */
  private final Map<Integer, Queue<Link>> backlogs = new HashMap<>();

  VirtualPeers(VirtualTime time) {
    this.time = time;
  }

  ScriptedPeer add() {
    int port = backlogs.size() + 1;
    backlogs.put(port, new ArrayDeque<>());
    return new Listener(port);
  }

  /** The same peer, for the session of a further member. */
  ScriptedPeer another(ScriptedPeer peer) {
    return new Listener(peer.port());
  }

  /** The sockets of one member. */
  PeerSockets sockets() {
    var thread = time.process().loop("bgp");
    return new PeerSockets() {
      @Override
      public Loop thread() {
        return thread;
      }

      @Override
      public Socket connect(PeerProfile.Transport to, Receiver receiver) {
        var link = new Link(thread, receiver);
        backlogs.get(to.port()).add(link);
        thread.execute(() -> receiver.connected(InetAddress.getLoopbackAddress()));
        return link;
      }

      @Override
      public void close() {
        thread.finish();
      }
    };
  }

  private static final class Link implements PeerSockets.Socket {
    final Loop thread;
    final PeerSockets.Receiver member;
    ByteString unread = ByteString.EMPTY;
    boolean closed;

    Link(Loop thread, PeerSockets.Receiver member) {
      this.thread = thread;
      this.member = member;
    }

    void deliver(ByteBuffer messages) {
      for (int before = -1; messages.position() > before; ) {
        before = messages.position();
        member.read(messages);
      }
      member.paused();
    }

    @Override
    public boolean isWritable() {
      return true;
    }

    @Override
    public boolean isSilent() {
      return false;
    }

    @Override
    public void send(List<byte[]> messages) {
      messages.forEach(message -> unread = unread.concat(ByteString.copyFrom(message)));
    }

    @Override
    public void close() {
      closed = true;
      thread.execute(() -> member.close(SessionFault.CLOSED));
    }
  }

  private final class Listener extends ScriptedPeer {
    private final int port;
    private Optional<Link> accepted = Optional.empty();

    Listener(int port) {
      this.port = port;
    }

    @Override
    int port() {
      return port;
    }

    @Override
    void takeConnection() {
      time.eventually("a member connects", () -> !backlogs.get(port).isEmpty());
      accepted = Optional.of(backlogs.get(port).remove());
    }

    @Override
    void write(byte[] bytes) {
      var link = accepted.orElseThrow();
      link.thread.execute(() -> link.deliver(ByteBuffer.wrap(bytes)));
    }

    @Override
    byte[] read(int count) {
      var link = accepted.orElseThrow();
      time.eventually("the member sends", () -> link.closed || link.unread.size() >= count);
      var bytes = link.unread.substring(0, Math.min(count, link.unread.size()));
      link.unread = link.unread.substring(bytes.size());
      return bytes.toByteArray();
    }

    @Override
    void hangUp() {
      accepted.ifPresent(Link::close);
    }
  }
}
