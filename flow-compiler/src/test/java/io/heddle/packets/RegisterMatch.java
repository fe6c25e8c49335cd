package io.heddle.packets;

import io.heddle.framework.flow.Register;
import java.util.Map;

/**
 * The register values that a flow matches.
 *
 * @param registers the set of their {@linkplain RegisterState#places places}
 */
record RegisterMatch(long registers, RegisterState values) {
  static RegisterMatch of(Map<Register, Long> match) {
    return new RegisterMatch(RegisterState.places(match.keySet()), RegisterState.of(match));
  }
}
