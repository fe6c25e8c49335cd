package io.heddle.northbound.client.everyday;

/** A value of {@code --routed}. */
enum IpVersion {
  IPV4,
  IPV6
}
