package io.heddle.it.survival;

/** The addresses of {@link SurvivalNetwork} in one IP version. */
public enum Addresses {
  IPV4("10.0.0.", 24, "198.51.100.", "203.0.113.", "0.0.0.0"),
  IPV6("fd00::", 64, "2001:db8::", "2001:db8:f::", "::");

  private final String inside;
  private final int length;
  private final String provider;
  private final String far;
  private final String any;

  Addresses(String inside, int length, String provider, String far, String any) {
    this.inside = inside;
    this.length = length;
    this.provider = provider;
    this.far = far;
    this.any = any;
  }

  /** An address in the switch of the VMs; 1 is the router's. */
  String inside(int number) {
    return inside + number;
  }

  /** An address in the provider network. */
  String provider(int number) {
    return provider + number;
  }

  /** An address of the machine outside, beyond the provider network. */
  public String far(int number) {
    return far + number;
  }

  String any() {
    return any;
  }

  String withLength(String address) {
    return address + "/" + length;
  }

  String withPort(String address, int port) {
    return (this == IPV6 ? "[" + address + "]" : address) + ":" + port;
  }
}
