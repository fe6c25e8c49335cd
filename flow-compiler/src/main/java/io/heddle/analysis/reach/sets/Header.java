package io.heddle.analysis.reach.sets;

import io.heddle.model.net.Address;

/** One IP packet. The ports have no meaning if the protocol has none. */
public record Header(
    Address source, Address destination, int protocol, int sourcePort, int destinationPort) {}
