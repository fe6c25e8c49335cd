package io.heddle.framework.rule;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toMap;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.heddle.framework.expression.Member;
import io.heddle.framework.rule.AddressBuckets.Filled;
import io.heddle.model.Seeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

class AddressBucketsTest {
  private static final String INVALID = "wrong";

  /** Few different texts, so that rows contain some of them twice. */
  private static String text(Random random) {
    int number = random.nextInt(200);
    return switch (random.nextInt(8)) {
      case 0 -> INVALID + number;
      case 1 -> "fd00::" + number;
      default -> "10.0." + number + ".0/24";
    };
  }

  private static void edit(List<String> row, Random random) {
    int at = random.nextInt(row.size() + 1);
    int end = Math.min(row.size(), at + 1 + random.nextInt(3));
    switch (random.nextInt(40)) {
      case 0 -> row.clear();
      case 1 -> Collections.shuffle(row, random);
      case 2, 3 -> IntStream.range(0, 100).forEach(i -> row.add(at, text(random)));
      case 4, 5, 6 -> row.addAll(at, List.copyOf(row.subList(at, end)));
      default -> {
        if (random.nextBoolean()) {
          row.subList(at, end).clear();
        }
        if (random.nextBoolean()) {
          row.add(at, text(random));
        }
      }
    }
  }

  private static Map<Integer, List<String>> texts(List<String> row) {
    return row.stream()
        .collect(
            groupingBy(t -> t.startsWith(INVALID) ? 0 : AddressBuckets.bucket(Member.parse(t))));
  }

  private static Map<Integer, Filled> byNumber(AddressBuckets buckets) {
    return buckets.filled().stream().collect(toMap(Filled::number, bucket -> bucket));
  }

  private static void assertContains(List<String> row, AddressBuckets buckets) {
    var expected = new HashMap<Integer, List<Member>>();
    texts(row)
        .forEach(
            (number, in) ->
                expected.put(
                    number,
                    in.stream().filter(t -> !t.startsWith(INVALID)).map(Member::parse).toList()));
    assertEquals(
        expected, buckets.filled().stream().collect(toMap(Filled::number, Filled::members)));
    assertEquals(
        row.stream().filter(text -> text.startsWith(INVALID)).sorted().toList(),
        buckets.faults().stream().map(fault -> fault.split("\"", -1)[1]).sorted().toList());
  }

  @ParameterizedTest
  @Seeds(3)
  void followsEditsAndKeepsUnchangedBuckets(long seed) {
    var random = new Random(seed);
    var row = new ArrayList<String>();
    var buckets = AddressBuckets.EMPTY;
    for (int step = 0; step < 400; step++) {
      var oldTexts = texts(row);
      var oldBuckets = byNumber(buckets);
      for (int edits = random.nextInt(3); edits > 0; edits--) {
        edit(row, random);
      }
      buckets = buckets.with(List.copyOf(row));
      assertContains(row, buckets);
      var newBuckets = byNumber(buckets);
      texts(row)
          .forEach(
              (number, in) -> {
                if (in.equals(oldTexts.get(number))) {
                  assertSame(oldBuckets.get(number), newBuckets.get(number));
                }
              });
    }
  }

  @Test
  void parsesOnlyNewTexts() {
    var before = AddressBuckets.EMPTY.with(List.of("10.0.0.1", "10.0.0.2", "10.0.0.3"));
    // The texts at both ends differ, and the bucket of the middle one changes.
    var after = before.with(List.of("10.0.0.4", "10.0.0.2", "10.0.0.2", "10.0.0.5"));
    int bucket = AddressBuckets.bucket(Member.parse("10.0.0.2"));
    var members = byNumber(after).get(bucket).members();
    assertEquals(2, members.size());
    assertSame(byNumber(before).get(bucket).members().get(0), members.get(1));
  }
}
