package io.heddle.analysis.reach.sets;

import io.heddle.framework.flow.IpAddress;

/** One IP packet. The ports have no meaning if the protocol has none. */
public record Header(
    IpAddress source, IpAddress destination, int protocol, int sourcePort, int destinationPort) {}
