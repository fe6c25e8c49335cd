package io.heddle.framework.punt;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FairQueueTest {
  private final FairQueue<String, Integer> fairQueue = new FairQueue<>(5);

  private List<Integer> all() {
    var all = new ArrayList<Integer>();
    while (!fairQueue.isEmpty()) {
      all.add(fairQueue.next().orElseThrow());
    }
    assertEquals(Optional.empty(), fairQueue.next());
    return all;
  }

  private void add(String line, int value) {
    assertEquals(Optional.empty(), fairQueue.add(line, value));
  }

  @Test
  void takesFromEachQueueInTurn() {
    add("a", 1);
    add("a", 2);
    add("a", 3);
    add("b", 11);
    add("c", 21);
    assertEquals(List.of(1, 11, 21, 2, 3), all());
  }

  @Test
  void aFullQueueDropsFromTheLongest() {
    for (int i = 1; i <= 5; i++) {
      add("a", i);
    }
    assertEquals(Optional.of(6), fairQueue.add("a", 6));
    assertEquals(Optional.of(5), fairQueue.add("b", 11));
    assertEquals(Optional.of(4), fairQueue.add("b", 12));
    assertEquals(Optional.of(3), fairQueue.add("b", 13));
    assertEquals(Optional.of(13), fairQueue.add("c", 21));
    assertEquals(List.of(1, 11, 21, 2, 12), all());
  }

  @Test
  void aFullQueueOfSingleElementsRefusesNewOnes() {
    for (int i = 1; i <= 5; i++) {
      add("line " + i, i);
    }
    assertEquals(Optional.of(11), fairQueue.add("line 1", 11));
    assertEquals(5, all().size());
  }

  @Test
  void clearingMakesRoom() {
    for (int i = 1; i <= 5; i++) {
      add("a", i);
    }
    fairQueue.clear();
    add("b", 11);
    assertEquals(List.of(11), all());
  }
}
