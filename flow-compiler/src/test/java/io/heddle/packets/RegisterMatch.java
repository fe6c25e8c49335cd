package io.heddle.packets;

import io.heddle.framework.flow.Register;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;

/**
 * The register values that a flow matches, in arrays, because {@link PacketWalk} tries millions of
 * matches.
 *
 * @param registers the set of their {@linkplain RegisterState#places places}
 * @param values a value for each of the registers, in the order of their places
 */
record RegisterMatch(long registers, long[] values) {
  static RegisterMatch of(Map<Register, Long> match) {
    return new RegisterMatch(
        RegisterState.places(match.keySet()),
        match.keySet().stream()
            .sorted(Comparator.comparingInt(RegisterState::place))
            .mapToLong(match::get)
            .toArray());
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof RegisterMatch match
        && registers == match.registers
        && Arrays.equals(values, match.values);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(registers) + Arrays.hashCode(values);
  }
}
