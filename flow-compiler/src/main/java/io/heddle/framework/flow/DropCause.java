package io.heddle.framework.flow;

/**
 * Why a packet ends. A table declares the cause for its misses and its flows without actions, and a
 * flow can declare another one. Traces and observation report it; switches and cookies do not
 * depend on it.
 */
public enum DropCause {
  /**
   * No packet of a tenant is lost here: a search, a copy or a frame of Heddle's own ends, or an
   * earlier decision is carried out.
   */
  NONE,
  /** The interface belongs to no working port. */
  NO_PORT,
  UNKNOWN_VTEP,
  VLAN,
  SECURITY_OF_SENDER,
  SECURITY_OF_RECEIVER,
  /** The port does not receive such frames. */
  NOT_RECEIVED,
  /** The switch does not admit such frames. */
  INVALID_FRAME,
  /** An ACL, or the default for packets that no ACL matches. */
  ACL,
  /** The packet belongs to no connection that ACLs or a service have accepted. */
  NO_CONNECTION,
  NO_BACKEND,
  /** The service has no back end, and reports that to the client. */
  SERVICE_REFUSES,
  FUNCTION_DOWN,
  UNKNOWN_MAC,
  /** No host has the destination port. */
  PORT_DOWN,
  /** The frame is for ports or a physical network that this host lacks. */
  NOT_ON_THIS_HOST,
  /** The router's port by which the packet came does not work. */
  ENTRANCE_DOWN,
  /** The router's port by which the packet must leave does not work. */
  EXIT_DOWN,
  /** The router does not forward packets with these addresses. */
  NOT_ROUTABLE,
  /** The router neither forwards the packet nor answers it. */
  NOT_ANSWERED,
  /** No route matches, or a static route discards the packet. */
  NO_ROUTE,
  /** The route has no next hop that works. */
  NO_USABLE_PATH,
  POLICY,
  NO_GATEWAY,
  NOT_TRANSLATED,
  NO_NEXT_HOP,
  /** No host has the addresses of the switch into which the router sends the packet. */
  NO_HOST_IN_SWITCH,
  NO_TUNNEL,
  /** No tunnel leads to the remote chassis or the VTEP. */
  NO_FOREIGN_TUNNEL,
  TOO_LARGE,
  /** The packet has entered more routers than a switch allows. */
  LOOP
}
