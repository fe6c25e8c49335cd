package io.heddle.it.simulation;

import io.heddle.openflow.wire.ByteSlice;
import io.heddle.openflow.wire.ChannelEnd;
import io.heddle.openflow.wire.ChannelReceiver;
import io.heddle.openflow.wire.OpenflowChannel;
import io.heddle.openflow.wire.OpenflowMessage;
import io.heddle.openflow.wire.SwitchSockets;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.tls.TlsPeer;
import java.io.ByteArrayOutputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** A member's end of an OpenFlow connection. */
final class SimulatedChannel implements OpenflowChannel {
  private final Wires.End end;
  private final Loop network;
  private final Executor executor;
  private final long opened;
  private Consumer<byte[]> toSwitch;
  private ChannelReceiver receiver;
  private Predicate<OpenflowMessage> diverted = message -> false;
  private ChannelEnd ending = new ChannelEnd("the switch closed it", false);
  private boolean closing;
  private int unread;

  private SimulatedChannel(Wires.End end, Loop network, Executor executor, long opened) {
    this.end = end;
    this.network = network;
    this.executor = executor;
    this.opened = opened;
  }

  static SwitchSockets sockets(
      SimulatedMember member, SimulatedCluster cluster, Scheduler scheduler) {
    var machine = member.address();
    return (address, tls, pool, receivers) -> {
      var network = scheduler.loop("openflow");
      cluster
          .wires()
          .listen(
              machine,
              address.getPort(),
              network,
              end -> {
                if (member.isBusy()) {
                  end.close();
                  return;
                }
                var channel = new SimulatedChannel(end, network, pool.serial(), scheduler.nanos());
                channel.begin(cluster.hostAt(end.peer().machine()).bridge(), receivers);
              });
      return new SwitchSockets.Listening() {
        @Override
        public int port() {
          return address.getPort();
        }

        @Override
        public void close() {
          cluster.wires().unlisten(machine, port());
        }
      };
    };
  }

  private void begin(SimulatedSwitch bridge, Function<OpenflowChannel, ChannelReceiver> receivers) {
    var connection = bridge.connection(end.peer(), this::arrived);
    toSwitch = connection::received;
    end.send(connection::established);
    end.onEnd(() -> executor.execute(guarded(() -> receiver.closed(ending))));
    receiver = receivers.apply(this);
  }

  private void arrived(byte[] bytes) {
    var message = new OpenflowMessage(bytes);
    if (!diverted.test(message)) {
      unread++;
      executor.execute(
          () -> {
            if (!closing) {
              guarded(() -> receiver.received(message)).run();
            }
            unread--;
          });
    }
  }

  @Override
  public InetSocketAddress remote() {
    return end.peer().address();
  }

  @Override
  public long greetedAt() {
    return opened;
  }

  @Override
  public Optional<TlsPeer> peer() {
    return Optional.empty();
  }

  @Override
  public Executor executor() {
    return executor;
  }

  @Override
  public void send(List<ByteSlice> messages, Runnable written) {
    var bytes = new ByteArrayOutputStream();
    messages.forEach(slice -> bytes.write(slice.bytes(), slice.from(), slice.length()));
    sendNow(bytes.toByteArray(), () -> executor.execute(guarded(written)));
  }

  @Override
  public void sendNow(byte[] message, Runnable written) {
    if (end.isOpen()) {
      end.send(() -> toSwitch.accept(message));
      network.execute(written);
    }
  }

  @Override
  public void sendNow(byte[] message) {
    end.send(() -> toSwitch.accept(message));
  }

  @Override
  public void later(Duration delay, Runnable task) {
    network.after(delay, () -> executor.execute(guarded(task)));
  }

  @Override
  public void divert(Predicate<OpenflowMessage> taken) {
    diverted = taken;
  }

  @Override
  public boolean hasUnread() {
    return unread > 0;
  }

  @Override
  public void close(ChannelEnd how) {
    if (!closing) {
      closing = true;
      ending = how;
      end.close();
    }
  }
}
