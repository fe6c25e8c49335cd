package io.heddle.northbound.bgp;

import io.heddle.model.bgp.BgpLimits;
import io.heddle.runtime.Loop;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;

/** The speaker's only thread, and its TCP connections. All calls of a socket are on that thread. */
public interface PeerSockets extends AutoCloseable {
  /** One connection, or the attempt to open it. */
  interface Socket {
    /** Whether it takes more messages without queueing them. */
    boolean isWritable();

    /** Whether the peer has acknowledged nothing for {@link BgpLimits#SILENCE}. */
    boolean isSilent();

    void send(List<byte[]> messages);

    void close();
  }

  /** Receives the events of one socket. */
  interface Receiver {
    /**
     * @param local this member's address on the connection
     */
    void connected(InetAddress local);

    /** Consumes one message, if it has arrived completely. Called again while it consumes bytes. */
    void read(ByteBuffer bytes);

    /** All bytes that have arrived are read. */
    void paused();

    void writabilityChanged();

    /** The connection or the attempt has ended; this may be called more than once. */
    void close(String why);
  }

  /** Returns the machine's sockets, with a new thread. */
  static PeerSockets tcp() {
    return new Connector();
  }

  Loop thread();

  /**
   * @throws IOException if this machine cannot make such a connection
   */
  Socket connect(PeerProfile.Transport to, Receiver receiver) throws IOException;

  /** Ends the thread. */
  @Override
  void close();
}
