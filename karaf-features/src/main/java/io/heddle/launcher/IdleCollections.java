package io.heddle.launcher;

import com.sun.management.GarbageCollectionNotificationInfo;
import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.ObjLongConsumer;
import java.util.function.ToLongFunction;
import javax.management.NotificationEmitter;
import javax.management.openmbean.CompositeData;

/**
 * Returns memory after a burst of work, with two of G1's periodic collections. Then it turns them
 * off until the next burst: each one visits the whole heap, which would be most of the work of a
 * quiet controller.
 *
 * <p>They shrink the heap to little more than its objects. It cannot stay so small while objects
 * are created, because G1 would mark it again and again. So the next ordinary collection restores
 * the usual ratios, and G1 makes room. The new pages take no memory until they are used.
 */
final class IdleCollections {
  static final String INTERVAL = "G1PeriodicGCInterval";
  static final String MIN_FREE = "MinHeapFreeRatio";
  static final String MAX_FREE = "MaxHeapFreeRatio";

  /** The system property with the share of the heap that these collections leave free. */
  private static final String IDLE_FREE = "heddle.idle.free.percent";

  private static final String PERIODIC = "G1 Periodic Collection";

  /** Periodic collections after a burst. The second one frees what the first has found. */
  private static final int AFTER_BURST = 2;

  private final ObjLongConsumer<String> setFlag;
  private final long interval;
  private final long minFree;
  private final long maxFree;
  private final long idleFree;
  private long windowStart;
  private long allocated;
  private long lastPeriodic;
  private int left = AFTER_BURST;
  private boolean shrinking;

  /**
   * @param flag reads one of Java's flags
   * @param idleFree percent of the heap
   */
  IdleCollections(ToLongFunction<String> flag, ObjLongConsumer<String> setFlag, long idleFree) {
    this.setFlag = setFlag;
    this.interval = flag.applyAsLong(INTERVAL);
    this.minFree = flag.applyAsLong(MIN_FREE);
    this.maxFree = flag.applyAsLong(MAX_FREE);
    this.idleFree = Math.max(0, Math.min(idleFree, maxFree));
  }

  /** Follows the collections of this process, if it has periodic ones. */
  static void start() {
    var java = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    if (java == null) {
      return;
    }
    IdleCollections collections;
    try {
      collections =
          new IdleCollections(
              flag -> Long.parseLong(java.getVMOption(flag).getValue()),
              (flag, value) -> java.setVMOption(flag, "" + value),
              Long.getLong(IDLE_FREE, Long.MAX_VALUE));
    } catch (IllegalArgumentException withoutG1) {
      return;
    }
    for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
      if (collections.interval > 0 && collector.getName().equals("G1 Young Generation")) {
        ((NotificationEmitter) collector)
            .addNotificationListener(
                (notification, unused) ->
                    collections.collected(
                        GarbageCollectionNotificationInfo.from(
                            (CompositeData) notification.getUserData())),
                null,
                null);
      }
    }
  }

  private void collected(GarbageCollectionNotificationInfo pause) {
    var info = pause.getGcInfo();
    if (pause.getGcCause().equals(PERIODIC)) {
      periodic(info.getEndTime());
    } else {
      var after = info.getMemoryUsageAfterGc();
      ordinary(
          info.getEndTime(),
          info.getMemoryUsageBeforeGc().get("G1 Eden Space").getUsed(),
          after.get("G1 Old Gen").getUsed() + after.get("G1 Survivor Space").getUsed());
    }
  }

  /**
   * Notes a pause of a periodic collection. The collection may begin with several, and resizes the
   * heap only after its marking.
   *
   * @param time milliseconds since the start
   */
  synchronized void periodic(long time) {
    left -= time - lastPeriodic < interval / 2 ? 0 : 1;
    lastPeriodic = time;
    shrink(true);
    setFlag.accept(INTERVAL, left > 0 ? interval : 0);
  }

  /**
   * Notes a collection that new objects have caused. It is part of a burst if those of one interval
   * are half as large as the old ones. Counting collections instead would make a small heap look
   * busy.
   *
   * @param fresh bytes of the objects that were created since the last collection
   * @param kept bytes of all objects after this one
   */
  synchronized void ordinary(long time, long fresh, long kept) {
    if (time - windowStart < interval) {
      allocated += fresh;
    } else {
      windowStart = time;
      allocated = 0;
    }
    if (2 * allocated >= kept) {
      left = AFTER_BURST;
    } else if (shrinking) {
      // G1 now frees the garbage by itself, and would have to undo a second shrinking too.
      left = 0;
    }
    shrink(false);
    setFlag.accept(INTERVAL, left > 0 ? interval : 0);
  }

  /** Java refuses a minimum above the maximum, so the order matters. */
  private void shrink(boolean wanted) {
    if (wanted && !shrinking) {
      setFlag.accept(MIN_FREE, Math.min(minFree, idleFree));
      setFlag.accept(MAX_FREE, idleFree);
    } else if (shrinking && !wanted) {
      setFlag.accept(MAX_FREE, maxFree);
      setFlag.accept(MIN_FREE, minFree);
    }
    shrinking = wanted;
  }
}
