package io.heddle.kubernetes.cluster;

import java.util.Locale;

/**
 * A set of nodes: all, those of one zone, or a single one. Load balancers can also belong to a
 * tenant network.
 */
public record Scope(Level level, String name) {
  public static final Scope CLUSTER = new Scope(Level.CLUSTER, "");

  /** The switches of all primary tenant networks. */
  public static final Scope TENANTS = new Scope(Level.TENANT, "");

  /** All nodes, for host ports. A service may have the same port of a node's address. */
  public static final Scope HOST_PORTS = new Scope(Level.CLUSTER, "host-ports");

  public enum Level {
    CLUSTER,
    /** The switches of a tenant network. */
    TENANT,
    /** Its router, for clients outside. */
    ENTRANCE,
    ZONE,
    NODE
  }

  public static Scope zone(String name) {
    return new Scope(Level.ZONE, name);
  }

  public static Scope node(String name) {
    return new Scope(Level.NODE, name);
  }

  @Override
  public String toString() {
    if (level == Level.CLUSTER) {
      return name.isEmpty() ? "services" : name;
    }
    return level.name().toLowerCase(Locale.ROOT) + "/" + name;
  }
}
