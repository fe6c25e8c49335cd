package io.heddle.model.host;

/**
 * The keys by which heddle-join reports on itself in a host's {@code external_ids}. The host's
 * chassis has them in its {@code other_config}.
 */
public final class HostSoftware {
  /** The version of heddle-join. Hosts that have joined by invitation report it. */
  public static final String VERSION = "heddle-host-version";

  /**
   * "yes" if the host has a current copy of its flows, "starting" before the first copy, or else
   * the reason why it has none. The key is absent while no program keeps the flows.
   */
  public static final String KEPT_FLOWS = "heddle-kept-flows";

  /**
   * The entries that the host's conntrack table can have. Only the host has this key, and operators
   * may set it where heddle-join does not run.
   */
  public static final String CONNTRACK_SIZE = "heddle-conntrack-size";

  /**
   * Settings of the kernel's connection tracking, such as
   * "tcp_loose=1,tcp_timeout_established=86400". heddle-cni reports them too.
   */
  public static final String CONNTRACK_SETTINGS = "heddle-conntrack-settings";

  private HostSoftware() {}
}
