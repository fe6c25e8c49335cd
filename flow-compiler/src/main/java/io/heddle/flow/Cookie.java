package io.heddle.flow;

import com.google.common.hash.Hashing;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * The hash of a flow: of its numbers, and of its actions as text. It is the same in all releases.
 * Otherwise an upgrade would replace every flow, and with it its counters and what it has learned.
 */
final class Cookie {
  private static final ThreadLocal<Cookie> BUFFERS = ThreadLocal.withInitial(Cookie::new);

  /** In little-endian order. Guava's own buffer takes several times as long for each character. */
  private byte[] bytes = new byte[0];

  private int size;

  private Cookie() {}

  static long of(Flow flow) {
    return BUFFERS.get().hash(flow);
  }

  private long hash(Flow flow) {
    size = 0;
    put(flow.table().number());
    put(flow.priority());
    put(flow.next().map(Table::number).orElse(-1));
    flow.match()
        .forEach(
            (field, masked) -> {
              put(field.header());
              put(masked.value());
              put(masked.mask());
            });
    // Marks the end of the match; no field has the header 0.
    put(0);
    for (var action : flow.actions()) {
      put(action.toString());
      put(",");
    }
    putTables(flow.actions());
    return Hashing.farmHashFingerprint64().hashBytes(bytes, 0, size).asLong();
  }

  /** The text of an action has the name of a table, but the switch gets its number. */
  private void putTables(List<Action> actions) {
    for (int i = 0; i < actions.size(); i++) {
      var action = actions.get(i);
      if (action instanceof Action.Resubmit resubmit) {
        put(resubmit.table().number());
      } else if (action instanceof Action.Ct ct && ct.next().isPresent()) {
        put(ct.next().get().number());
      } else if (action instanceof Action.Learn learn) {
        put(learn.table().number());
      } else if (action instanceof Action.Select select) {
        put(select.next().number());
      } else if (action instanceof Action.Apart apart) {
        put(apart.next().number());
      } else if (action instanceof Action.Clone clone) {
        putTables(clone.actions());
      }
    }
  }

  private void put(Bits bits) {
    put((int) bits.high());
    put((int) (bits.high() >>> Integer.SIZE));
    put((int) bits.low());
    put((int) (bits.low() >>> Integer.SIZE));
  }

  private void put(int number) {
    int at = reserve(Integer.BYTES);
    bytes[at] = (byte) number;
    bytes[at + 1] = (byte) (number >> 8);
    bytes[at + 2] = (byte) (number >> 16);
    bytes[at + 3] = (byte) (number >> 24);
  }

  private void put(String text) {
    int at = reserve(Character.BYTES * text.length());
    var into = bytes;
    for (byte ascii : text.getBytes(StandardCharsets.ISO_8859_1)) {
      into[at++] = ascii;
      into[at++] = 0;
    }
  }

  /** Returns the offset of so many further bytes. */
  private int reserve(int more) {
    size += more;
    if (size > bytes.length) {
      bytes = Arrays.copyOf(bytes, 2 * size);
    }
    return size - more;
  }
}
