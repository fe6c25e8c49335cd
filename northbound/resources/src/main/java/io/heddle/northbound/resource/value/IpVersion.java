package io.heddle.northbound.resource.value;

/** An IP version that leaves without NAT. */
public enum IpVersion {
  IPV4,
  IPV6
}
