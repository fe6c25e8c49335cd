package io.heddle.model.net;

import io.heddle.v1.Chassis;

/**
 * A feature that only some datapaths of Open vSwitch have and that flows depend on. Hosts report
 * these in {@code Datapath:capabilities} (ovs-vswitchd.conf.db(5)).
 */
public enum DatapathCapability {
  /**
   * Sets the flags of neighbour advertisements and the type of their options. The Linux kernel's
   * datapath does not support this.
   */
  ND_EXT("nd_ext", false),
  /**
   * Checks packet lengths in the datapath. The Linux kernel supports this since version 5.2;
   * without it, ovs-vswitchd checks each packet itself, which works but is slow.
   */
  CHECK_PKT_LEN("check_pkt_len", true);

  private final String key;
  private final boolean assumed;

  /**
   * Creates a capability.
   *
   * @param assumed the value until the host has reported it, chosen so that flows work everywhere
   */
  DatapathCapability(String key, boolean assumed) {
    this.key = key;
    this.assumed = assumed;
  }

  /** Returns its name in Open vSwitch and in rows. */
  public String key() {
    return key;
  }

  /** Returns whether the host has reported that its datapath lacks the feature. */
  public boolean reportedMissing(Chassis chassis) {
    return chassis.getDatapathCapabilitiesOrDefault(key, "").equals("false");
  }

  /** Returns whether flows for the chassis may use the feature. */
  public boolean of(Chassis chassis) {
    return Boolean.parseBoolean(
        chassis.getDatapathCapabilitiesOrDefault(key, String.valueOf(assumed)));
  }
}
