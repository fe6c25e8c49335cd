package io.heddle.it.compare;

import io.heddle.framework.flow.Family;
import io.heddle.framework.packet.Packet;
import io.heddle.it.compare.Surroundings.Heard;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/**
 * Two pods of an untracked port group exchange data by TCP. Each segment fills the window, so a
 * conntrack entry of the userspace datapath that misses one refuses the later ones.
 */
final class Transfer implements Habit {
  static final int PORT = 5432;

  private static final int WINDOW = 2;
  private static final int SYN = 0x02;
  private static final int ACK = 0x10;

  private final Family family;
  private final Machine client;
  private final Machine server;
  private int clientPort;

  /** The next sequence number of both ends. */
  private int next;

  /** Adds the rows to the draft. */
  Transfer(Draft draft, Family family) {
    this.family = family;
    draft.add("row NbGlobal name=global options.untracked_port_groups=pods");
    draft.add("row PortGroup name=pods");
    draft.add("row LoadBalancer name=pods protocol=udp vips.10.96.0.10:53=10.0.11.12:53");
    draft.add("row LogicalSwitch name=pods load_balancer=pods");
    draft.add(
        "row Acl port_groups=pods direction=to-lport priority=100 action=allow-related \"match=outport == @pods && ip4.src == 10.0.11.2\"");
    client = pod(draft, 11);
    server = pod(draft, 12);
  }

  private static Machine pod(Draft draft, int host) {
    var pod = Machine.in(Household.INSIDE, host, "pod" + host, "pod" + host, draft.mac());
    draft.machines.add(pod);
    draft.add(
        "port %s on pods at %s addresses \"%s\"",
        pod.name(), draft.any(Draft.HOSTS), Household.addresses(pod));
    draft.add("set LogicalSwitchPort %s port_groups=pods", pod.name());
    return pod;
  }

  /** Replaces the connection. */
  @Override
  public List<String> begin(Surroundings around, int round) {
    clientPort = 30_000 + round;
    next = 1;
    return both(send(around, client, 0, 0, SYN), send(around, server, 0, 1, SYN | ACK));
  }

  @Override
  public List<String> resume(Surroundings around) {
    int sent = next;
    next += WINDOW;
    return both(send(around, client, sent, sent, ACK), send(around, server, sent, next, ACK));
  }

  private static List<String> both(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).toList();
  }

  private List<String> send(
      Surroundings around, Machine from, int sequence, int acknowledged, int flags) {
    boolean request = from.equals(client);
    var to = request ? server : client;
    var text =
        "%s %s > %s tcp %d > %d%s"
            .formatted(
                family == Family.IPV4 ? "ip" : "ip6",
                from.address(family),
                to.address(family),
                request ? clientPort : PORT,
                request ? PORT : clientPort,
                flags == ACK ? " zeros " + WINDOW : "");
    var plain = Surroundings.frame(from, to.mac(), text);
    int at = plain.headers().l4();
    var frame = ByteBuffer.wrap(plain.bytes());
    frame.putInt(at + 4, sequence).putInt(at + 8, acknowledged);
    frame.put(at + 13, (byte) flags).putShort(at + 14, (short) WINDOW);
    var segment = Packet.corrected(frame);
    return around.emit(from, segment).equals(List.of(new Heard(to, segment)))
        ? List.of()
        : List.of(
            "%s sends %s from number %d, which does not arrive"
                .formatted(from.name(), text, sequence));
  }
}
