package io.heddle.ovsdb;

import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.ovsdb.host.HostEdit;
import io.heddle.ovsdb.host.KeptRows;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/**
 * Orders the edits of a host that still forwards by OVN's flows. The bridge gets its controllers
 * only when the first bundle will be complete. VLAN tags, which OVN's flows add themselves, follow
 * this bundle. On any host, a mark that promises flows follows them. Methods are called on the
 * host's executor.
 */
final class FirstFlows {
  private static final Duration POLL = Duration.ofMillis(20);

  private final SessionContext context;
  private final BooleanSupplier open;
  private final Runnable reevaluate;
  private final AtomicBoolean polling = new AtomicBoolean();

  /**
   * Separate, because the flows that a mark waits for may need the edits that the other wait
   * releases.
   */
  private final AtomicBoolean pollingForMarks = new AtomicBoolean();

  /** A revision with all facts about the host; 0 while some are missing. */
  private long complete;

  /**
   * @param open whether the host is still connected
   */
  FirstFlows(SessionContext context, BooleanSupplier open, Runnable reevaluate) {
    this.context = context;
    this.open = open;
    this.reevaluate = reevaluate;
  }

  /**
   * Returns the edits that may be applied now.
   *
   * @param applied whether Open vSwitch has applied all earlier edits
   */
  List<HostEdit> due(List<HostEdit> all, Row chassis, boolean applied, Snapshot snapshot) {
    var progress = context.progress();
    long reached = progress.installed(chassis.uuid()).orElse(0);
    var edits =
        all.stream()
            .filter(
                edit -> !(edit instanceof HostEdit.MarkInterface mark && mark.after() > reached))
            .toList();
    if (edits.size() < all.size()) {
      await(pollingForMarks, () -> progress.installed(chassis.uuid()).orElse(0) > reached);
    }
    return ordered(edits, chassis, applied, snapshot);
  }

  private List<HostEdit> ordered(
      List<HostEdit> edits, Row chassis, boolean applied, Snapshot snapshot) {
    var progress = context.progress();
    BooleanSupplier installed = () -> progress.installed(chassis.uuid()).orElse(0) > 0;
    var others = edits.stream().filter(edit -> !isController(edit) && !isTag(edit)).toList();
    if (others.size() == edits.size()
        || !KeptRows.exist(chassis, snapshot)
        || installed.getAsBoolean()) {
      complete = 0;
      return edits;
    }
    if (!applied || others.stream().anyMatch(HostEdit::affectsSwitch)) {
      return others;
    }
    if (edits.stream().noneMatch(FirstFlows::isController)) {
      await(polling, installed);
      return others;
    }
    long needed = complete == 0 ? snapshot.revision() : complete;
    complete = needed;
    if (progress.compiled() < needed) {
      await(polling, () -> progress.compiled() >= needed);
      return others;
    }
    return edits.stream().filter(edit -> !isTag(edit)).toList();
  }

  private static boolean isController(HostEdit edit) {
    return edit instanceof HostEdit.AddController;
  }

  private static boolean isTag(HostEdit edit) {
    return edit instanceof HostEdit.TagPort;
  }

  private void await(AtomicBoolean running, BooleanSupplier condition) {
    if (running.compareAndSet(false, true)) {
      poll(running, condition);
    }
  }

  private void poll(AtomicBoolean running, BooleanSupplier condition) {
    if (condition.getAsBoolean() || !open.getAsBoolean()) {
      running.set(false);
      reevaluate.run();
    } else {
      context.later(POLL, () -> poll(running, condition));
    }
  }
}
