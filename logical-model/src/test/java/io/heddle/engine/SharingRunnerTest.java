package io.heddle.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.runtime.Scheduler;
import io.heddle.runtime.Workers;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SharingRunnerTest {
  private final Graph graph = new Graph(true);

  /** All threads ask for the same few thousand answers at about the same time. */
  private record Sum(int number, int depth) implements Query<Long> {
    @Override
    public Long answer(Reads reads) {
      return depth == 0
          ? number
          : reads.ask(new Sum(number % 997, depth - 1))
              + reads.ask(new Sum(number % 997, depth - 1))
              + reads.ask(new Sum(number * 7 % 991, depth - 1));
    }
  }

  private record Cycle(int number) implements Query<Long> {
    @Override
    public Long answer(Reads reads) {
      return reads.ask(new Cycle((number + 1) % 200));
    }
  }

  private List<Memo> answer(int roots, IntFunction<Query<Long>> query) {
    var memos = IntStream.range(0, roots).mapToObj(query).map(graph::memo).toList();
    try (var workers = Workers.of(Scheduler.system(), "worker", 8)) {
      graph.answerAll(memos, workers);
    }
    return memos;
  }

  @Test
  void eachQueryRunsOnce() {
    var alone = new Graph(false);
    for (var memo : answer(50_000, number -> new Sum(number, 6))) {
      var expected = alone.memo(memo.query());
      alone.validate(expected);
      assertEquals(expected.held(), memo.held());
      assertEquals(expected.reads().length, memo.reads().length);
    }
    assertEquals(alone.queriesRun(), graph.queriesRun());
    assertEquals(alone.size(), graph.size());
  }

  @Test
  void aCycleAcrossThreadsIsAnExceptionAndNoDeadlock() {
    var first = answer(200, Cycle::new).getFirst();
    var fault = assertThrows(IllegalStateException.class, () -> graph.validate(first));
    assertTrue(fault.getMessage().endsWith("depends on itself"), fault::getMessage);
  }
}
