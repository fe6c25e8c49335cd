package io.heddle.kubernetes.rows;

import java.util.Locale;

/** A set of nodes: all, those of one zone, or a single one. */
record Scope(Level level, String name) {
  static final Scope CLUSTER = new Scope(Level.CLUSTER, "");

  enum Level {
    CLUSTER,
    ZONE,
    NODE
  }

  static Scope zone(String name) {
    return new Scope(Level.ZONE, name);
  }

  static Scope node(String name) {
    return new Scope(Level.NODE, name);
  }

  @Override
  public String toString() {
    return level == Level.CLUSTER ? "services" : level.name().toLowerCase(Locale.ROOT) + "/" + name;
  }
}
