package io.heddle.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RotationTest {
  @Test
  void successiveNumbersChooseEachElementOnce() {
    var all = IntStream.range(0, 21).boxed().toList();
    var chosen =
        LongStream.range(1003, 1011).boxed().flatMap(n -> Rotation.share(n, all, 8).stream());
    assertEquals(all, chosen.sorted().toList());
    assertEquals(List.of("b"), Rotation.share(5, List.of("a", "b"), 8));
  }

  @Test
  void onlyAGivenNumberChoosesOtherCases() {
    assertEquals(OptionalLong.empty(), Rotation.parse(""));
    assertEquals(OptionalLong.of(17), Rotation.parse("017"));
    assertThrows(IllegalArgumentException.class, () -> Rotation.parse("-1"));
  }

  @Test
  void aMisspelledDepthIsRefused() {
    assertEquals(Depth.QUICK, Depth.parse("Quick "));
    assertEquals(Depth.THOROUGH, Depth.parse(""));
    assertThrows(IllegalArgumentException.class, () -> Depth.parse("fast"));
  }
}
