package io.heddle.it.compare;

/** Facts about a conversation. */
enum Trait {
  // The client.
  FROM_OUTSIDE,
  FROM_PROVIDER_VM,
  FROM_ITSELF,
  FROM_SAME_SWITCH,
  FROM_SAME_TENANT,
  FROM_OTHER_TENANT,
  CLIENT_SNAT,
  CLIENT_FLOATING,
  CLIENT_DISTRIBUTED,
  CLIENT_STATELESS,
  /** Neighbouring routers get a route to its floating IP. */
  CLIENT_ADDED_ROUTE,
  /** It is the back end of a router's service for all ports. */
  CLIENT_BACK_END,
  CLIENT_VLAN,

  // The destination address.
  TO_OUTSIDE,
  TO_VM,
  TO_PROVIDER_VM,
  TO_ROUTER,
  TO_FLOATING,
  TO_DNAT,
  TO_SERVICE,
  /** It is in no network of the router. */
  ROUTED,
  /** Neighbouring routers get a route to it. */
  ADDED_ROUTE,
  /** A service has the address of the router or of a NAT rule. */
  SHARED_ADDRESS,
  SERVICE_OF_ROUTER,
  SERVICE_OF_SWITCH,
  BACK_END_OUTSIDE,
  /** The service has {@code skip_snat}. */
  KEEPS_SOURCE,

  // The VM that should get the request.
  SERVER_SNAT,
  SERVER_FLOATING,
  SERVER_DISTRIBUTED,
  SERVER_STATELESS,
  SERVER_ADDED_ROUTE,
  SERVER_BACK_END,
  SERVER_VLAN,

  // The routers of either end.
  GATEWAY_ROUTER,
  GATEWAY_PORT,
  GATEWAY_ABSENT,
  NO_GATEWAY,
  /** Its only way out is the router of another tenant. */
  NO_PROVIDER,
  BEHIND_SWITCH,
  BEHIND_PEER,
  /** It is a gateway router, and the peer of one on another chassis. */
  PEER_ON_OTHER_CHASSIS,
  TWO_PROVIDERS,
  /** Its port into a VLAN of VMs is on the gateway chassis. */
  RESIDENT,
  /** Its gateway port has {@code redirect-type=bridged}. */
  BRIDGED,
  /** Its switches have had ACLs. */
  ACLS,
  /** It has had a policy that leads to a VM. */
  REROUTED,
  /** It has had a policy that leads to the router of its provider network. */
  REROUTED_OUT,
  /** It has {@code lb_force_snat_ip}. */
  FORCES_SOURCE,
  SINGLE_ADDRESS
}
