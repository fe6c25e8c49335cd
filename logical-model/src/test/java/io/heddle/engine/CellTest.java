package io.heddle.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.Rotation;
import java.util.HashSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class CellTest {
  @Test
  void aChangeReachesExactlyTheReadersWhileManyComeAndGo() {
    var random = Rotation.random(1);
    var memos = IntStream.range(0, 300).mapToObj(n -> new Memo(reads -> n)).toList();
    var cell = new Cell("row");
    var readers = new HashSet<Memo>();
    for (int round = 0; round < 200; round++) {
      int percent = random.nextInt(-30, 110);
      for (int step = random.nextInt(3_000); step > 0; step--) {
        var memo = memos.get(random.nextInt(memos.size()));
        if (random.nextInt(100) < percent) {
          if (readers.add(memo)) {
            cell.addReader(memo);
          }
        } else if (readers.remove(memo)) {
          cell.removeReader(memo);
        }
        assertEquals(readers.isEmpty(), cell.unread());
      }
      memos.forEach(Memo::clean);
      cell.touch();
      memos.forEach(memo -> assertEquals(readers.contains(memo), memo.state() == Memo.State.DIRTY));
    }
  }
}
