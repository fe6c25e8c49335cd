package io.heddle.kubernetes.cluster;

import java.util.Locale;

/** A set of nodes: all, those of one zone, or a single one. */
public record Scope(Level level, String name) {
  public static final Scope CLUSTER = new Scope(Level.CLUSTER, "");

  public enum Level {
    CLUSTER,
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
    return level == Level.CLUSTER ? "services" : level.name().toLowerCase(Locale.ROOT) + "/" + name;
  }
}
