package io.heddle.model.bgp;

/**
 * A route that the rows ask for.
 *
 * @param vrf only peers of this VRF get the route; empty for the default one
 * @param source the reason for the route, for users, such as "nat of router r"
 */
public record Announcement(String vrf, Nlri nlri, Attributes attributes, String source) {
  public Destination destination() {
    return Destination.of(vrf, nlri);
  }
}
