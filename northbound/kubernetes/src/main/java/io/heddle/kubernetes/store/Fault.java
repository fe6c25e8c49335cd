package io.heddle.kubernetes.store;

import java.util.Optional;

/**
 * A reason why an object is not realised.
 *
 * @param owner as in {@link Part}
 */
public record Fault(String owner, Optional<Part.Subject> subject, String message) {}
