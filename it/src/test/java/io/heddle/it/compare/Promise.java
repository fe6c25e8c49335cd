package io.heddle.it.compare;

import java.util.function.Predicate;

/**
 * Something that Heddle states about an attempt.
 *
 * @param text such as the statement of a guard that holds
 * @param kept whether a result agrees with it
 */
record Promise(Attempt attempt, String text, Predicate<Attempt.Result> kept) {}
