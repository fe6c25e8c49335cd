package io.heddle.analysis.capture;

/**
 * A place on one host where packets are copied.
 *
 * @param host its name
 * @param subject the name of the logical port, or of the host at the other end of the tunnel
 * @param label such as "from vm1"
 */
record Point(String host, Kind kind, String subject, String label) {
  /** In the order in which a packet with one TTL passes them on a host. */
  enum Kind {
    FROM_VM,
    FROM_NETWORK,
    FROM_TUNNEL,
    FROM_ROUTER,
    TO_ROUTER,
    TO_TUNNEL,
    TO_NETWORK,
    TO_VM;

    boolean entersHost() {
      return compareTo(FROM_TUNNEL) <= 0;
    }

    boolean leavesHost() {
      return compareTo(TO_TUNNEL) >= 0;
    }

    /** Whether the packet comes from its port. */
    boolean isSent() {
      return compareTo(FROM_ROUTER) <= 0;
    }
  }

  /** Whether a packet that has left its host at another point may arrive here. */
  boolean follows(Point exit) {
    return switch (exit.kind) {
      case TO_TUNNEL ->
          kind == Kind.FROM_TUNNEL && host.equals(exit.subject) && subject.equals(exit.host);
      case TO_NETWORK -> kind == Kind.FROM_NETWORK && !host.equals(exit.host);
      default -> false;
    };
  }
}
