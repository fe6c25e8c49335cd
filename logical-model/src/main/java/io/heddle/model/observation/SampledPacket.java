package io.heddle.model.observation;

import io.heddle.model.net.Address;
import java.util.Optional;
import java.util.UUID;

/**
 * One record from a host.
 *
 * @param ingress the name of the interface by which the packet came
 * @param source empty for frames without IP
 * @param protocol the number of the IP protocol, or the EtherType of a frame without IP
 * @param port the destination port; 0 if the protocol has none
 */
public record SampledPacket(
    UUID chassis,
    Mark mark,
    String ingress,
    Optional<Address> source,
    Optional<Address> destination,
    int protocol,
    int port) {

  /** The protocol as {@link ObservedConnection#getProtocol} has it. */
  String protocolName() {
    if (source.isEmpty()) {
      return protocol == 0x0806 ? "arp" : "0x%04x".formatted(protocol);
    }
    return switch (protocol) {
      case 1, 58 -> "icmp";
      case 6 -> "tcp";
      case 17 -> "udp";
      case 132 -> "sctp";
      default -> Integer.toString(protocol);
    };
  }
}
