package io.heddle.framework.pipeline;

import java.util.List;

/** Connections that follow changes of NAT rules and backends. */
public final class MovingConnections {
  /** UDP and SCTP, whose clients may keep their port however long they get no reply. */
  public static final List<Integer> PROTOCOLS = List.of(17, 132);

  private MovingConnections() {}
}
