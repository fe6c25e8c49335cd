package io.heddle.it.scale;

import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.packet.Datagram;
import io.heddle.framework.packet.Packet;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoop;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * The DHCP clients (RFC 2131) behind a {@link StandInSwitch}. Each discovers the server, requests
 * the address that it is offered, and asks again after two seconds without an answer.
 */
final class StandInVms {
  private static final int DISCOVER = 1;
  private static final int OFFER = 2;
  private static final int REQUEST = 3;
  private static final int ACK = 5;
  private static final int SERVER_PORT = 67;

  // Offsets in messages.
  private static final int YOURS = 16;
  private static final int HARDWARE = 28;
  private static final int OPTIONS = 236;
  private static final int TYPE = 242;

  /** A VM as the flow for its questions shows it. */
  record Vm(long datapath, long port, long mac) {
    /** Reads the fields of a match; empty unless it is for DHCP over IPv4 from one MAC address. */
    static Optional<Vm> of(ByteBuf match) {
      var values = new HashMap<Integer, Long>();
      while (match.isReadable()) {
        int header = match.readInt();
        var value = ByteBufUtil.getBytes(match.readSlice(header & 0xff));
        values.put(header, new BigInteger(1, value).longValue());
      }
      var found =
          Stream.of(Field.DATAPATH, Field.INPORT, Field.ETH_SRC)
              .map(field -> values.get(field.header()))
              .toList();
      return found.contains(null)
              || !Long.valueOf(SERVER_PORT).equals(values.get(Field.UDP_DST.header()))
          ? Optional.empty()
          : Optional.of(new Vm(found.get(0), found.get(1), found.get(2)));
    }
  }

  private record Client(Vm vm, long started, byte[] address, CompletableFuture<Double> leased) {}

  private final EventLoop thread;
  private final BiConsumer<byte[], Map<Field, Long>> punt;

  /** The clients without a lease, by MAC address. */
  private final Map<Long, Client> waiting = new HashMap<>();

  /**
   * @param punt sends a frame with its registers to the controller
   */
  StandInVms(EventLoop thread, BiConsumer<byte[], Map<Field, Long>> punt) {
    this.thread = thread;
    this.punt = punt;
  }

  /** Returns the milliseconds until the VM has a lease. */
  CompletableFuture<Double> boot(Vm vm) {
    var client = new Client(vm, System.nanoTime(), new byte[4], new CompletableFuture<>());
    waiting.put(vm.mac(), client);
    var asking = thread.scheduleWithFixedDelay(() -> ask(client), 0, 2, TimeUnit.SECONDS);
    return client.leased().whenComplete((time, failure) -> asking.cancel(false));
  }

  void received(Packet frame) {
    var message =
        Datagram.of(frame).map(Datagram::payload).filter(payload -> payload.length > TYPE);
    var client = message.map(bytes -> waiting.get(ByteBuffer.wrap(bytes).getLong(HARDWARE) >>> 16));
    if (client.isPresent() && message.get()[TYPE] == OFFER) {
      System.arraycopy(message.get(), YOURS, client.get().address(), 0, 4);
      ask(client.get());
    } else if (client.isPresent() && message.get()[TYPE] == ACK) {
      waiting.remove(client.get().vm().mac());
      client.get().leased().complete((System.nanoTime() - client.get().started()) / 1e6);
    }
  }

  private void ask(Client client) {
    var vm = client.vm();
    var mac = Bits.of(vm.mac()).bytes(6);
    boolean offered = client.address()[0] != 0;
    var message = ByteBuffer.allocate(300).put(new byte[] {1, 1, 6, 0}).put(mac, 2, 4);
    message.position(HARDWARE).put(mac).position(OPTIONS).putInt(0x6382_5363);
    message.put(new byte[] {53, 1, (byte) (offered ? REQUEST : DISCOVER)});
    if (offered) {
      message.put(new byte[] {50, 4}).put(client.address());
    }
    message.put((byte) 255);
    var all = Bits.ones(48).bytes(6);
    var datagram =
        new Datagram(
            mac,
            all,
            new byte[4],
            Bits.ones(32).bytes(4),
            SERVER_PORT + 1,
            SERVER_PORT,
            message.array());
    punt.accept(
        datagram.packet().bytes(), Map.of(Field.DATAPATH, vm.datapath(), Field.INPORT, vm.port()));
  }
}
