package io.heddle.engine;

import java.util.function.Function;

/** Queries whose answers the engine keeps up to date: one per key of a domain. */
public record Roots<K, V>(Domain<K> domain, Function<K, Query<V>> query) {}
