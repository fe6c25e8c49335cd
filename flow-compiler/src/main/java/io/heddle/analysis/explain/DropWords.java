package io.heddle.analysis.explain;

import io.heddle.analysis.trace.Trace;
import io.heddle.framework.flow.DropCause;
import java.util.Optional;

/** Describes a drop by its cause, where no row explains it better. The flows name its table. */
final class DropWords {
  private DropWords() {}

  /**
   * @param what such as "the packet"
   * @param place the switch or router
   */
  static String of(String what, Trace.Drop drop, Optional<Places.Place> place) {
    return "%s is dropped on %s%s: %s"
        .formatted(
            what,
            drop.host().name(),
            place.map(in -> ", in the " + in).orElse(""),
            drop.why().isEmpty() ? cause(drop.cause()) : drop.why());
  }

  private static String cause(DropCause cause) {
    return switch (cause) {
      case NONE -> "no port there takes it";
      case NO_PORT -> "its interface belongs to no working port";
      case UNKNOWN_VTEP -> "it comes from an unknown VTEP";
      case VLAN -> "the port does not accept its VLAN tag";
      case SECURITY_OF_SENDER -> "the sender's port security forbids its addresses";
      case SECURITY_OF_RECEIVER -> "the receiver's port security forbids its addresses";
      case NOT_RECEIVED -> "the port does not receive such frames";
      case INVALID_FRAME -> "the switch does not admit its VLAN tag or its source address";
      case ACL -> "the ACLs do not allow it";
      case NO_CONNECTION -> "it belongs to no accepted connection";
      case NO_BACKEND, SERVICE_REFUSES -> "the service has no working backend";
      case FUNCTION_DOWN -> "its network function is down";
      case UNKNOWN_MAC -> "no port has its destination MAC address";
      case PORT_DOWN -> "no host has the port to which it goes";
      case NOT_ON_THIS_HOST -> "this host has no port or physical network for it";
      case ENTRANCE_DOWN -> "the router port by which it came does not work";
      case EXIT_DOWN -> "the router port by which it must leave does not work";
      case NOT_ROUTABLE -> "the router does not forward packets with these addresses";
      case NOT_ANSWERED -> "the router neither forwards nor answers it";
      case NO_ROUTE -> "no route leads to its destination";
      case NO_USABLE_PATH -> "no next hop of its route works";
      case POLICY -> "a policy of the router drops it";
      case NO_GATEWAY -> "no gateway chassis is active";
      case NOT_TRANSLATED -> "no NAT rule translates it";
      case NO_NEXT_HOP -> "the MAC address of its next hop is unknown";
      case NO_HOST_IN_SWITCH -> "no host has a port of the switch into which it is routed";
      case NO_TUNNEL -> "no tunnel leads to the receiver's host";
      case NO_FOREIGN_TUNNEL -> "no tunnel leads to the remote chassis or VTEP";
      case TOO_LARGE -> "it is larger than the MTU of its way";
      case LOOP -> "it has passed too many routers";
    };
  }
}
