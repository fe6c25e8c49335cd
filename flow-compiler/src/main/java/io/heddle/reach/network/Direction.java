package io.heddle.reach.network;

import io.heddle.reach.sets.HeaderField;

/**
 * Whether a condition is about the first packet of a connection or about its reply. Sets always
 * contain first packets, so a condition on replies reads the fields of the other end.
 */
public enum Direction {
  REQUEST,
  REPLY;

  HeaderField source() {
    return this == REQUEST ? HeaderField.SOURCE : HeaderField.DESTINATION;
  }

  HeaderField destination() {
    return this == REQUEST ? HeaderField.DESTINATION : HeaderField.SOURCE;
  }

  HeaderField sourcePort() {
    return this == REQUEST ? HeaderField.SOURCE_PORT : HeaderField.DESTINATION_PORT;
  }

  HeaderField destinationPort() {
    return this == REQUEST ? HeaderField.DESTINATION_PORT : HeaderField.SOURCE_PORT;
  }
}
