package io.heddle.launcher;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.LongConsumer;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;

/**
 * Turns G1's periodic collections off while nothing happens. They return memory after a burst of
 * work, but each one visits the whole heap, which would be most of the work of a quiet controller.
 */
final class IdleCollections {
  private static final String INTERVAL = "G1PeriodicGCInterval";
  private static final String PERIODIC = "G1 Periodic Collection";

  /** Periodic collections after a burst. The second one frees what the first has found. */
  private static final int AFTER_BURST = 2;

  private final long interval;
  private final LongConsumer setInterval;
  private long lastOfWork;
  private int left = AFTER_BURST;

  /**
   * @param interval between periodic collections, in milliseconds
   * @param setInterval takes that interval, or 0 to turn them off
   */
  IdleCollections(long interval, LongConsumer setInterval) {
    this.interval = interval;
    this.setInterval = setInterval;
  }

  /** Follows the collections of this process, if it has periodic ones. */
  static void start() {
    var java = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    long interval;
    try {
      interval = java == null ? 0 : Long.parseLong(java.getVMOption(INTERVAL).getValue());
    } catch (IllegalArgumentException withoutG1) {
      return;
    }
    var collections = new IdleCollections(interval, next -> java.setVMOption(INTERVAL, "" + next));
    for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      if (interval > 0 && collector.getName().equals("G1 Young Generation")) {
        ((NotificationEmitter) collector)
            .addNotificationListener(
                (notification, unused) -> {
                  var one =
                      GarbageCollectionNotificationInfo.from(
                          (CompositeData) notification.getUserData());
                  collections.collected(
                      one.getGcCause().equals(PERIODIC), one.getGcInfo().getEndTime());
                },
                null,
                null);
      }
    }
  }

  /**
   * Notes a collection. Two that work has caused within one interval are a burst.
   *
   * @param time milliseconds since the start
   */
  synchronized void collected(boolean periodic, long time) {
    if (periodic) {
      left--;
    } else {
      left = time - lastOfWork < interval ? AFTER_BURST : left;
      lastOfWork = time;
    }
    setInterval.accept(left > 0 ? interval : 0);
  }
}
