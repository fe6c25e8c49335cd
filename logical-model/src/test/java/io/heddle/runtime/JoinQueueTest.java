package io.heddle.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JoinQueueTest {
  @Test
  void eachEndedTurnAdmitsTheNextHostThatStillWaits() {
    var queue = new JoinQueue();
    var begun = new ArrayList<Integer>();
    var turns =
        IntStream.range(0, JoinQueue.TURNS + 3)
            .mapToObj(host -> queue.add(turn -> begun.add(host)))
            .toList();
    assertEquals(JoinQueue.TURNS, begun.size());
    begun.clear();
    turns.get(JoinQueue.TURNS).end();
    turns.get(0).end();
    turns.get(0).end();
    assertEquals(List.of(JoinQueue.TURNS + 1), begun);
  }
}
