package io.heddle.model.bgp;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** A kind of route that BGP carries (RFC 4760). */
public enum AddressFamily {
  IPV4(1, 1),
  IPV6(2, 1),
  EVPN(25, 70);

  private final int afi;
  private final int safi;

  AddressFamily(int afi, int safi) {
    this.afi = afi;
    this.safi = safi;
  }

  /** Empty if Heddle does not know the family. */
  public static Optional<AddressFamily> of(int afi, int safi) {
    return Arrays.stream(values()).filter(one -> one.afi == afi && one.safi == safi).findFirst();
  }

  public int afi() {
    return afi;
  }

  public int safi() {
    return safi;
  }

  /** The name in {@code BgpPeer.families}. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }
}
