package io.heddle.northbound.resource.draft;

/** The order in which a change works. Each phase needs the rows of earlier ones. */
public enum Phase {
  /** Comes first, because it frees names and addresses. */
  REMOVAL,
  UPLINKS,
  NETWORKS,
  /** The routers' ports in uplinks, once all networks have their routers. */
  ROUTERS,
  SNAT,
  PORTS,
  GROUPS,
  /** Floating IPs and services. */
  ADDRESSES,
  RULES,
  /** The rows that the request has beside its resources. */
  ROWS,
  /** Deletes switches and routers, once all that stays has moved away from them. */
  LEFTOVERS,
  /** The rows that follow from several resources. */
  IMPLIED,
  /** Tells the switches which DNS names they see. */
  NAMES,
  /** Judges the result, so that two resources can swap addresses. */
  CHECKS
}
