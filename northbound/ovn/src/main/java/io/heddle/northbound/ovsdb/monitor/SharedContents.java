package io.heddle.northbound.ovsdb.monitor;

import com.google.common.collect.AbstractIterator;
import com.google.common.collect.Iterators;
import io.heddle.northbound.ovsdb.database.Database;
import io.heddle.northbound.ovsdb.database.Database.View;
import io.heddle.northbound.ovsdb.json.Chunks;
import io.heddle.northbound.ovsdb.monitor.MonitoredTable.Select;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The initial contents of monitors. The text of a table is built once, piece by piece as the
 * fastest reader needs it, and shared by all clients with an equal monitor until the table changes.
 *
 * <p>The total size is limited. If a text is dropped while a client reads it, the client builds the
 * rest for itself from the same immutable rows. While a piece is built, only clients that need this
 * piece wait.
 */
public final class SharedContents {
  /** A text that no client has read for this long is dropped. */
  public static final Duration UNUSED = Duration.ofSeconds(10);

  /**
   * @param since the revision of the table's last change
   */
  private record Key(Database database, long since, MonitoredTable table) {}

  private final long maxBytes;

  /** In the order of creation; the oldest text is dropped first. */
  private final Map<Key, Text> texts = new LinkedHashMap<>();

  private final AtomicLong made = new AtomicLong();
  private long bytes;

  public SharedContents(OvsdbLimits limits) {
    this.maxBytes = limits.contentsBytes();
  }

  /** The rows of the view that the monitor reports initially. */
  Iterator<byte[]> of(Database database, MonitorSpec spec, View view) {
    var monitored = spec.tables().values().stream().filter(t -> t.selects(Select.INITIAL));
    return Chunks.members(monitored.map(table -> of(database, table, view)).iterator());
  }

  private synchronized Iterator<byte[]> of(Database database, MonitoredTable table, View view) {
    Supplier<Iterator<byte[]>> anew = () -> new UpdateWriter(table).initial(view.tables());
    var key = new Key(database, view.since(table.name()), table);
    var text = texts.get(key);
    if (text == null) {
      text = new Text(anew.get());
      texts.put(key, text);
      keep(text, table.bytes());
    }
    return new Reader(text, anew);
  }

  /** Drops texts that clients no longer read. */
  public synchronized void sweep() {
    long now = System.nanoTime();
    for (var entry : List.copyOf(texts.entrySet())) {
      if (now - entry.getValue().used > UNUSED.toNanos()) {
        forget(entry.getKey());
      }
    }
  }

  private void forget(Key key) {
    var text = texts.remove(key);
    bytes -= text.bytes;
    text.pieces = Optional.empty();
  }

  /**
   * Counts the new bytes of a text, unless it has been dropped, and drops the oldest texts while
   * the total is over the limit.
   */
  private synchronized void keep(Text text, int length) {
    if (text.pieces.isPresent()) {
      text.bytes += length;
      bytes += length;
    }
    while (bytes > maxBytes) {
      forget(texts.keySet().iterator().next());
    }
  }

  /** The size of all kept texts. */
  synchronized long bytes() {
    return bytes;
  }

  /** The number of pieces built so far, shared or not. */
  long made() {
    return made.get();
  }

  /**
   * Has its own lock, which must never be requested while holding the lock of {@link
   * SharedContents}.
   */
  private final class Text {
    /** The pieces built so far; stays empty after the text is dropped. */
    private volatile Optional<List<byte[]>> pieces = Optional.of(new ArrayList<>());

    private volatile long used = System.nanoTime();

    /**
     * Keeps all rows of an old revision in memory, so it is released when it has no more pieces.
     */
    private Iterator<byte[]> making;

    private int next;

    /** Guarded by the lock of {@link SharedContents}. */
    private long bytes;

    Text(Iterator<byte[]> making) {
      this.making = making;
    }

    boolean isForgotten() {
      return pieces.isEmpty();
    }

    /** The piece with this index; empty after the last one, or if the text is dropped. */
    synchronized Optional<byte[]> piece(int place) {
      used = System.nanoTime();
      var kept = pieces;
      if (kept.isEmpty() || (place == next && !making.hasNext())) {
        return Optional.empty();
      } else if (place < next) {
        return Optional.of(kept.get().get(place));
      }
      var piece = making.next();
      made.incrementAndGet();
      next++;
      kept.get().add(piece);
      keep(this, piece.length);
      if (!making.hasNext()) {
        making = Collections.emptyIterator();
      }
      return Optional.of(piece);
    }

    /**
     * The pieces from this index on, for a single reader of a dropped text. Continues the text's
     * own iterator if that is at this index, and otherwise builds a new one.
     */
    Iterator<byte[]> rest(int place, Supplier<Iterator<byte[]>> anew) {
      synchronized (this) {
        if (place == next) {
          next = -1;
          return making;
        }
      }
      var rest = anew.get();
      made.addAndGet(Iterators.advance(rest, place));
      return rest;
    }
  }

  private final class Reader extends AbstractIterator<byte[]> {
    private final Text text;
    private final Supplier<Iterator<byte[]>> anew;
    private Optional<Iterator<byte[]>> own = Optional.empty();
    private int place;

    Reader(Text text, Supplier<Iterator<byte[]>> anew) {
      this.text = text;
      this.anew = anew;
    }

    @Override
    protected byte[] computeNext() {
      if (own.isEmpty()) {
        var piece = text.piece(place);
        if (piece.isPresent()) {
          place++;
          return piece.get();
        } else if (!text.isForgotten()) {
          return endOfData();
        }
        own = Optional.of(text.rest(place, anew));
      }
      if (!own.get().hasNext()) {
        return endOfData();
      }
      made.incrementAndGet();
      return own.get().next();
    }
  }
}
