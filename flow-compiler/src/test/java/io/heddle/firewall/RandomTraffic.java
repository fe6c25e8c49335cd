package io.heddle.firewall;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** Random packets of a few conversations, and now and then another frame. */
final class RandomTraffic {
  private static final int SYN = 2;
  private static final int SYN_ACK = 0x12;
  private static final int ACK = 0x10;

  /** Conversations that are continued; older ones have ended. */
  private static final int CURRENT = 4;

  /** A frame and the VM that sends it. */
  record Sent(End from, Frame frame) {}

  private final Random random;
  private final List<End> vms;
  private final List<Conversation> conversations = new ArrayList<>();

  /** The number of packets of each conversation. */
  private final List<Integer> packets = new ArrayList<>();

  private int clientPort = 10_000;

  RandomTraffic(Random random, List<End> vms) {
    this.random = random;
    this.vms = vms;
  }

  Sent next() {
    if (random.nextInt(12) == 0) {
      return other();
    }
    if (conversations.isEmpty() || random.nextInt(5) == 0) {
      begin();
    }
    int index = conversations.size() - 1 - random.nextInt(Math.min(CURRENT, conversations.size()));
    int count = packets.set(index, packets.get(index) + 1);
    return packet(conversations.get(index), count);
  }

  /** Sends no more packets of a conversation, as after a TCP reset. */
  void end(Conversation conversation) {
    int index = conversations.indexOf(conversation);
    conversations.remove(index);
    packets.remove(/* index */ index);
  }

  private void begin() {
    var client = one(vms);
    var others = vms.stream().filter(vm -> !vm.equals(client)).toList();
    var protocol = one(List.of("tcp", "tcp", "udp", "udp", "icmp"));
    int port = Integer.parseInt(one(RandomRules.SERVER_PORTS));
    conversations.add(
        new Conversation(
            client, one(others), random.nextInt(3) == 0, protocol, clientPort++, port));
    packets.add(0);
  }

  private Sent packet(Conversation in, int count) {
    boolean byClient = count == 0 || (count != 1 && random.nextBoolean());
    int flags = count == 0 ? SYN : count == 1 ? SYN_ACK : ACK;
    int ttl = one(List.of(64, 64, 62));
    int dscp = one(List.of(0, 0, 46));
    if (count > 1 && random.nextInt(8) == 0) {
      var error = Frame.unreachable(Frame.of(in, !byClient, flags, ttl, dscp));
      return new Sent(byClient ? in.client() : in.server(), error);
    }
    var frame = Frame.of(in, byClient, flags, ttl, dscp);
    return new Sent(byClient ? in.client() : in.server(), frame);
  }

  private Sent other() {
    var from = one(vms);
    var near =
        vms.stream().filter(vm -> vm.network().equals(from.network()) && !vm.equals(from)).toList();
    var to = one(near);
    var frame =
        switch (random.nextInt(4)) {
          case 0 -> Frame.dhcp(from);
          case 1 -> Frame.experimental(from, to);
          case 2 -> Frame.arpReply(from, to);
          default -> Frame.advertisement(from, to);
        };
    return new Sent(from, frame);
  }

  private <T> T one(List<T> choice) {
    return choice.get(random.nextInt(choice.size()));
  }

  /** VMs on random hosts, two of them in the second network. */
  static List<End> vms(Random random, List<String> hosts) {
    var names = List.of("a", "b", "c", "e", "d", "f");
    return IntStream.range(0, names.size())
        .mapToObj(
            i ->
                End.vm(
                    names.get(i), i < 4 ? 1 : 2, hosts.get(random.nextInt(hosts.size())), 10 + i))
        .toList();
  }
}
