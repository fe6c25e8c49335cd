package io.heddle.model.observation;

import io.heddle.v1.ObservedConnection.Verdict;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The kinds of decision that hosts sample. Flows contain the numbers, so a released cause keeps its
 * number. The two highest bits of a number are its {@link Group}.
 */
public enum Cause {
  // Accepted packets, in the order in which a packet meets these decisions.
  UNFILTERED(0x01, Verdict.ACCEPTED, "no ACL applies"),
  ALLOWED_FROM_PORT(0x02, Verdict.ACCEPTED, "from-lport ACL", "no from-lport ACL matches"),
  /** The port leads to a router or another switch. Flows have the next cause for it. */
  ALLOWED_ONWARD(0x04, Verdict.ACCEPTED, "to-lport ACL", "no to-lport ACL matches"),
  ALLOWED_TO_PORT(0x03, Verdict.ACCEPTED, "to-lport ACL", "no to-lport ACL matches"),

  DROPPED_TO_PORT(0x41, Verdict.DROPPED, "to-lport ACL", "no to-lport ACL matches"),
  REJECTED_TO_PORT(0x42, Verdict.REJECTED, "to-lport ACL"),
  NO_CONNECTION(0x43, Verdict.DROPPED, "belongs to no accepted connection"),
  SECURITY_OF_RECEIVER(0x44, Verdict.DROPPED, "port security of the receiver"),
  NOT_RECEIVED(0x45, Verdict.DROPPED, "the port does not receive such frames"),
  VLAN(0x46, Verdict.DROPPED, "the port is not in this VLAN"),
  UNKNOWN_MAC(0x47, Verdict.DROPPED, "no port has the destination MAC address"),
  PORT_DOWN(0x48, Verdict.DROPPED, "the destination port is on no host"),
  NO_TUNNEL(0x49, Verdict.DROPPED, "no tunnel leads to the destination's host"),
  NO_BACKEND(0x4a, Verdict.DROPPED, "the service has no back end"),
  SERVICE_REFUSES(0x4b, Verdict.REJECTED, "the service has no back end"),
  NOT_ROUTABLE(0x4c, Verdict.DROPPED, "the router neither forwards nor answers such packets"),
  NO_ROUTE(0x4d, Verdict.REJECTED, "the router has no route"),
  DISCARDED(0x4e, Verdict.DROPPED, "static route", "no usable route"),
  POLICY(0x4f, Verdict.DROPPED, "router policy"),
  TTL_EXPIRED(0x50, Verdict.REJECTED, "the TTL has expired"),
  TOO_LARGE(0x51, Verdict.REJECTED, "larger than the MTU"),
  UNREACHABLE(0x52, Verdict.REJECTED, "nothing serves this address and port"),
  ROUTER_PORT_DOWN(0x53, Verdict.DROPPED, "the router's port is disabled or not connected"),
  NO_GATEWAY(0x54, Verdict.DROPPED, "the router's port has no gateway"),
  NOT_TRANSLATED(0x55, Verdict.DROPPED, "the addresses cannot be translated"),
  NO_NEXT_HOP(0x56, Verdict.DROPPED, "no host leads to the next hop"),
  UNRESOLVED(0x57, Verdict.WAITING, "the next hop's MAC address is not known"),
  NO_PORT(0x58, Verdict.DROPPED, "the interface has no working port"),
  INVALID_FRAME(0x59, Verdict.DROPPED, "the switch does not admit such frames"),
  FUNCTION_DOWN(0x5a, Verdict.DROPPED, "the network function does not pass the packet"),
  UNKNOWN_VTEP(0x5b, Verdict.DROPPED, "the sending VTEP has no route in a switch of this host"),

  DROPPED_FROM_PORT(0xc1, Verdict.DROPPED, "from-lport ACL", "no from-lport ACL matches"),
  REJECTED_FROM_PORT(0xc2, Verdict.REJECTED, "from-lport ACL"),
  SECURITY_OF_SENDER(0xc3, Verdict.DROPPED, "port security of the sender");

  /** Determines which packets are sampled. */
  public enum Group {
    /** Unicast packets that begin a connection. */
    ACCEPTED(0x00),
    /** Unicast frames. Copies of a flood are dropped all the time, and nothing is wrong then. */
    UNICAST(0x40),
    /** All frames. These decisions are made before a frame is copied. */
    ANY(0xc0);

    public static final int MASK = 0xc0;

    private final int bits;

    Group(int bits) {
      this.bits = bits;
    }

    public int bits() {
      return bits;
    }
  }

  private static final Map<Integer, Cause> BY_NUMBER =
      Stream.of(values()).collect(Collectors.toUnmodifiableMap(Cause::number, cause -> cause));

  private final int number;
  private final Verdict verdict;
  private final String reason;
  private final String withoutRow;

  Cause(int number, Verdict verdict, String reason) {
    this(number, verdict, reason, reason);
  }

  Cause(int number, Verdict verdict, String reason, String withoutRow) {
    this.number = number;
    this.verdict = verdict;
    this.reason = reason;
    this.withoutRow = withoutRow;
  }

  public static Optional<Cause> of(int number) {
    return Optional.ofNullable(BY_NUMBER.get(number));
  }

  public int number() {
    return number;
  }

  public Verdict verdict() {
    return verdict;
  }

  /**
   * The cause for people.
   *
   * @param byRow whether a row made the decision
   */
  public String reason(boolean byRow) {
    return byRow ? reason : withoutRow;
  }

  /** The name in the API, such as "no-route". */
  public String text() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
