package io.heddle.it.simulation;

import io.heddle.ovsdb.wire.RowValues;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Timer;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;

/** Keeps a connection of a host open, with the timers of Open vSwitch. */
final class Redial {
  private static final Duration FIRST = Duration.ofSeconds(1);
  private static final long DEFAULT_BACKOFF_MILLIS = 8_000;
  private static final long DEFAULT_PROBE_MILLIS = 5_000;

  private final Supplier<Wires.End> connect;
  private final Loop thread;
  private final Timer probing;
  private RowValues row;
  private Duration backoff = FIRST;
  private Wires.End end;
  private boolean established;
  private boolean probed;
  private boolean stopped;

  /**
   * @param row of the table Manager or Controller
   */
  Redial(RowValues row, Loop thread, Supplier<Wires.End> connect) {
    this.row = row;
    this.thread = thread;
    this.connect = connect;
    this.probing = thread.every(FIRST, this::probe);
    dial();
  }

  void configure(RowValues now) {
    row = now;
  }

  /** Notes that the peer has accepted a connection. */
  void established(Wires.End accepted) {
    if (accepted == end) {
      established = true;
      backoff = FIRST;
    }
  }

  void stop() {
    stopped = true;
    probing.cancel();
    end.close();
  }

  private void dial() {
    if (stopped) {
      return;
    }
    var attempt = connect.get();
    end = attempt;
    established = false;
    attempt.onEnd(
        () -> {
          thread.after(backoff, this::dial);
          backoff =
              Collections.min(
                  List.of(backoff.multipliedBy(2), millis("max_backoff", DEFAULT_BACKOFF_MILLIS)));
        });
  }

  /** The member's network thread answers. */
  private void probe() {
    var interval = millis("inactivity_probe", DEFAULT_PROBE_MILLIS);
    var line = end;
    if (line.silence().compareTo(interval.multipliedBy(2)) >= 0) {
      line.close();
    } else if (line.silence().compareTo(interval) < 0) {
      probed = false;
    } else if (established && !probed) {
      probed = true;
      line.send(() -> line.peer().send(() -> {}));
    }
  }

  private Duration millis(String column, long usual) {
    return Duration.ofMillis(row.number(column).orElse(usual));
  }
}
