package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.sets.HeaderField;

/**
 * The frames that a condition is about. Sets always contain first packets, so a condition on
 * replies reads the fields of the other end, and one on ARP is true for all packets or for none.
 */
public enum Direction {
  /** The first packet of a connection, which is no TCP reset. */
  REQUEST("it"),
  REPLY("the reply"),
  /** Any frame, also one that opens no connection. */
  ANY("it"),
  ARP_REQUEST("the ARP request that comes first"),
  ARP_REPLY("the ARP reply that comes first");

  /** The frame in a sentence about the first packet. */
  final String words;

  Direction(String words) {
    this.words = words;
  }

  boolean isArp() {
    return this == ARP_REQUEST || this == ARP_REPLY;
  }

  HeaderField source() {
    return this == REPLY ? HeaderField.DESTINATION : HeaderField.SOURCE;
  }

  HeaderField destination() {
    return this == REPLY ? HeaderField.SOURCE : HeaderField.DESTINATION;
  }

  HeaderField sourcePort() {
    return this == REPLY ? HeaderField.DESTINATION_PORT : HeaderField.SOURCE_PORT;
  }

  HeaderField destinationPort() {
    return this == REPLY ? HeaderField.SOURCE_PORT : HeaderField.DESTINATION_PORT;
  }
}
