package io.heddle.it.packets;

import io.heddle.framework.packet.Datagram;
import io.heddle.framework.packet.Packet;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A DHCP client (RFC 2131) behind a port of a {@link DummySwitch}. It discovers the server,
 * requests the address that it is offered, and asks again after two seconds without an answer.
 */
public final class DhcpClient {
  private static final long AGAIN = 2_000_000_000L;

  private static final int DISCOVER = 1;
  private static final int OFFER = 2;
  private static final int REQUEST = 3;
  private static final int ACK = 5;

  // Offsets in messages.
  private static final int YOURS = 16;
  private static final int HARDWARE = 28;
  private static final int OPTIONS = 236;
  private static final int TYPE = 242;

  private final String port;
  private final byte[] mac;
  private final SentFrames received;
  private final long starts;
  private long asked = Long.MIN_VALUE;
  private byte[] address = new byte[4];
  private double leased = Double.NaN;

  /**
   * @param received the frames that the switch sends to the client
   * @param starts when the client starts, in the time of {@link System#nanoTime}
   */
  public DhcpClient(String port, byte[] mac, SentFrames received, long starts) {
    this.port = port;
    this.mac = mac.clone();
    this.received = received;
    this.starts = starts;
  }

  /** Reads answers, and asks if it is time to. */
  public void step(Unixctl host, long now) {
    if (now < starts) {
      return;
    }
    boolean next = false;
    for (var frame : received.fresh()) {
      var answer = Datagram.of(frame).map(Datagram::payload).filter(p -> p.length > TYPE);
      int type = answer.map(p -> (int) p[TYPE]).orElse(0);
      if (type == OFFER) {
        address = Arrays.copyOfRange(answer.orElseThrow(), YOURS, YOURS + 4);
        next = true;
      } else if (type == ACK) {
        leased = (now - starts) / 1e6;
        return;
      }
    }
    if (next || asked == Long.MIN_VALUE || now - asked > AGAIN) {
      asked = now;
      host.call("netdev-dummy/receive", port, question().hex());
    }
  }

  /** Sends questions as fast as it can, and returns their number. */
  public long flood(Unixctl host, AtomicBoolean on) {
    var question = question().hex();
    long sent = 0;
    while (on.get()) {
      host.call("netdev-dummy/receive", port, question);
      sent++;
    }
    return sent;
  }

  private Packet question() {
    boolean offered = address[0] != 0;
    var message = ByteBuffer.allocate(300).put(new byte[] {1, 1, 6, 0}).put(mac, 2, 4);
    message.position(HARDWARE).put(mac).position(OPTIONS).putInt(0x6382_5363);
    message.put(new byte[] {53, 1, (byte) (offered ? REQUEST : DISCOVER)});
    if (offered) {
      message.put(new byte[] {50, 4}).put(address);
    }
    message.put((byte) 255);
    var all = new byte[] {-1, -1, -1, -1, -1, -1};
    var everywhere = new byte[] {-1, -1, -1, -1};
    return new Datagram(mac, all, new byte[4], everywhere, 68, 67, message.array()).packet();
  }

  /** Whether the client has no lease yet. */
  public boolean waits() {
    return Double.isNaN(leased);
  }

  /** The time from its start to its lease, in milliseconds. */
  public double leased() {
    return leased;
  }

  /** The address of its lease; 0.0.0.0 without one. */
  byte[] lease() {
    return waits() ? new byte[4] : address.clone();
  }
}
