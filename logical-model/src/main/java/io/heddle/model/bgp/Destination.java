package io.heddle.model.bgp;

/**
 * The routes of one VRF that compete with each other.
 *
 * @param vrf empty for the default one
 */
public record Destination(String vrf, Nlri key) {
  public static Destination of(String vrf, Nlri nlri) {
    return new Destination(vrf, nlri.key());
  }
}
