package io.heddle.engine;

import java.util.function.Function;

/**
 * The answers of one query per key of a domain, which relations are derived from. The query runs
 * once per key, however many relations use it.
 */
public record Facts<S, A>(Domain<S> of, Function<S, Query<A>> question) {}
