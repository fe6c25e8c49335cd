package io.heddle.openflow.update;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.HashMap;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Cookies are counted like in a map, however many of them are already sorted. */
class CookiesTest {
  @Test
  void countsLikeAMap() {
    var random = new Random(5);
    var map = new HashMap<Long, Integer>();
    var table = new LongHashMap();
    for (long cookie = 0; cookie < 1_000; cookie += 1 + random.nextInt(3)) {
      int count = 1 + random.nextInt(3);
      map.put(cookie, count);
      table.add(cookie, count);
    }
    var cookies = Cookies.of(table);
    for (int i = 0; i < 50_000; i++) {
      long cookie = random.nextInt(1_500);
      int before = map.getOrDefault(cookie, 0);
      int amount = before > 0 && random.nextInt(3) > 0 ? -1 : 1;
      assertEquals(before + amount, cookies.add(cookie, amount));
      if (before + amount == 0) {
        map.remove(cookie);
      } else {
        map.put(cookie, before + amount);
      }
      assertEquals(map.size(), cookies.size());
      if (i % 20 == 0) {
        cookies.compact();
      }
    }
    for (long cookie = 0; cookie < 1_500; cookie++) {
      assertEquals(map.getOrDefault(cookie, 0), cookies.count(cookie));
    }
  }
}
