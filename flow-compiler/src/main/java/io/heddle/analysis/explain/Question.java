package io.heddle.analysis.explain;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Whether one logical port reaches another one.
 *
 * @param from a logical port, or the IP address of a machine outside
 * @param to a logical port, an IP address, a name in DNS or a load balancer
 * @param port 0 for a ping
 * @param size length of the packets in bytes, with their IP headers; 0 for short packets
 */
public record Question(String from, String to, Protocol protocol, int port, int size) {
  /** What the packets belong to. */
  public enum Protocol {
    ICMP,
    TCP,
    UDP,
    SCTP;

    /** As in packet notation, "tcp". */
    String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** Longest packet; with a VLAN tag it is a frame of the largest size that Heddle handles. */
  public static final int LONGEST = 9_198;

  /** For packets that belong to no question. */
  static final Question ANY = new Question("", "it", Protocol.ICMP, 0, 0);

  private static final String SIZE = "size";
  private static final int PORTS = 1 << 16;

  /**
   * Reads words such as "vm1 vm2 tcp 443" or "vm1 vm2 size 1500". Without a protocol, the question
   * is about a ping.
   *
   * @throws IllegalArgumentException if the words are no question; the message says why
   */
  public static Question of(List<String> words) {
    int last = words.size() - 1;
    if (last > 2 && words.get(last - 1).equals(SIZE)) {
      return of(words.subList(0, last - 1), size(words.get(last)));
    }
    return of(words, 0);
  }

  private static Question of(List<String> words, int size) {
    if (words.size() < 2 || words.size() > 4) {
      throw new IllegalArgumentException(
          "name two ports, and perhaps a protocol and its port: vm1 vm2 tcp 443");
    }
    var protocol = words.size() == 2 ? Protocol.ICMP : protocol(words.get(2));
    boolean ping = protocol == Protocol.ICMP;
    if (words.size() == 4 == ping) {
      throw new IllegalArgumentException(
          ping ? "a ping has no port" : "the port is missing: " + protocol.word() + " 443");
    }
    return new Question(words.get(0), words.get(1), protocol, ping ? 0 : port(words.get(3)), size);
  }

  private static Protocol protocol(String word) {
    var name = word.equalsIgnoreCase("ping") ? "icmp" : word;
    return Arrays.stream(Protocol.values())
        .filter(protocol -> protocol.word().equalsIgnoreCase(name))
        .findFirst()
        .orElseThrow(
            () -> new IllegalArgumentException(word + " is not one of tcp, udp, sctp, icmp"));
  }

  private static int port(String word) {
    return number(word, PORTS - 1)
        .orElseThrow(() -> new IllegalArgumentException(word + " is not a port, 1 to 65535"));
  }

  private static int size(String word) {
    return number(word, LONGEST)
        .orElseThrow(
            () ->
                new IllegalArgumentException(
                    word + " is not the size of a packet, 1 to " + LONGEST + " bytes"));
  }

  private static Optional<Integer> number(String word, int most) {
    return Optional.of(word)
        .filter(text -> text.matches("[0-9]{1,5}"))
        .map(Integer::valueOf)
        .filter(number -> number > 0 && number <= most);
  }

  /** As in "TCP port 443" or "ping, 1500 bytes". */
  String service() {
    return (protocol == Protocol.ICMP ? "ping" : protocol + " port " + port)
        + (size == 0 ? "" : ", " + size + " bytes");
  }
}
