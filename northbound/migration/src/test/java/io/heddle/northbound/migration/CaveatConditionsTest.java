package io.heddle.northbound.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.ovn.OvnCaveats;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CaveatConditionsTest {
  @Test
  void eachConditionIsAboutACaveat() {
    var caveats = OvnCaveats.read();
    assertEquals(
        List.of(),
        Stream.of(
                CaveatConditions.COVERED,
                CaveatConditions.UNCHANGED,
                CaveatConditions.CONDITIONS.keySet())
            .flatMap(Set::stream)
            .filter(subject -> !caveats.containsKey(subject))
            .toList());
  }
}
