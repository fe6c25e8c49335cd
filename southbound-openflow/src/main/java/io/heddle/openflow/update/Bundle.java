package io.heddle.openflow.update;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.StatefulActions.BackendUse;
import io.heddle.framework.plan.Unit;
import io.heddle.openflow.message.FlowBytes;
import io.heddle.openflow.message.MessageBuffer;
import io.heddle.openflow.message.UnitBytes;
import io.heddle.openflow.wire.ByteSlice;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;

/**
 * Flow changes that take effect together, deletions before additions. Flows are encoded as they are
 * sent, while the switch processes the earlier ones.
 */
public final class Bundle {
  /** Approximate size of the pieces that messages are sent in, in bytes. */
  static final int PIECE = 32 * 1024;

  /** Consecutive flows of a unit, from first (inclusive) to end (exclusive). */
  private record Run(Unit unit, int first, int end) {}

  private final MessageBuffer deletions = new MessageBuffer(128);
  private final List<ByteSlice> deleted = new ArrayList<>();
  private final List<Run> added = new ArrayList<>();
  private final List<Flow> tooLong = new ArrayList<>();
  private final Meters.Needed meters = new Meters.Needed();
  private final Set<Action.Group> groups = new HashSet<>();
  private final Set<Integer> zones = new LinkedHashSet<>();
  private final Set<BackendUse> ended = new LinkedHashSet<>();
  private final List<Unit> before = new ArrayList<>();
  private int count;
  private long checksum;

  void delete(int table, long cookie) {
    FlowBytes.delete(deletions, table, cookie);
    count++;
    if (deletions.size() >= PIECE) {
      cutDeletions();
    }
  }

  /** Also deletes the flows that the switch has got since it was read. This counts as no change. */
  public void replaceAll() {
    FlowBytes.deleteAll(deletions);
  }

  private void cutDeletions() {
    if (deletions.size() > 0) {
      deleted.add(ByteSlice.of(deletions.toArray()));
      deletions.truncate(0);
    }
  }

  void add(Unit unit, int flow) {
    count++;

    int last = added.size() - 1;
    if (last >= 0 && added.get(last).unit() == unit && added.get(last).end() == flow) {
      added.set(last, new Run(unit, added.get(last).first(), flow + 1));
    } else {
      added.add(new Run(unit, flow, flow + 1));
    }
  }

  /** The units with added flows. */
  List<Unit> units() {
    return added.stream().map(Run::unit).distinct().toList();
  }

  /** Records the meter or group of a flow that is added, or stays. */
  void needs(Action need) {
    meters.add(need);
    if (need instanceof Action.Group group) {
      groups.add(group);
    }
  }

  /** Groups that the added and kept flows need. */
  public Set<Action.Group> groups() {
    return groups;
  }

  /** Meters that the added and kept flows need. */
  public Meters.Needed meters() {
    return meters;
  }

  /** Requires that the zone's connections are deleted before the bundle is sent. */
  void flush(int zone) {
    zones.add(zone);
  }

  /** Withdraws all calls of {@link #flush} and {@link #end}, because the zones keep their users. */
  public void keepConnections() {
    zones.clear();
    ended.clear();
  }

  /** Zones passed to {@link #flush}. */
  Set<Integer> zones() {
    return zones;
  }

  /**
   * Requires that the connections with a back end are deleted after the bundle has taken effect.
   */
  void end(BackendUse use) {
    ended.add(use);
  }

  /** Records a unit as it was before these changes. */
  void replaces(Unit unit) {
    before.add(unit);
  }

  /** Units passed to {@link #replaces}. */
  List<Unit> before() {
    return before;
  }

  /** Back ends passed to {@link #end}. */
  Set<BackendUse> ended() {
    return ended;
  }

  /** Sets the sum of the cookies that the switch has after these changes. */
  void leadsTo(long sum) {
    checksum = sum;
  }

  /** See {@link #leadsTo}. */
  public long checksum() {
    return checksum;
  }

  public boolean isEmpty() {
    return count == 0;
  }

  /** Number of deleted and added flows. */
  public int count() {
    return count;
  }

  /**
   * Returns whole messages, in order. May be called only once.
   *
   * @param limited whether the switch has meters
   */
  public Iterator<ByteSlice> messages(boolean limited) {
    cutDeletions();
    return new Messages(limited);
  }

  /**
   * Flows left out because they exceed the longest message; complete once all messages are read.
   */
  List<Flow> tooLong() {
    return tooLong;
  }

  private final class Messages implements Iterator<ByteSlice> {
    private final boolean limited;
    private int nextDeletion;
    private int nextRun;

    /** Next flow of the current run; -1 before the run has begun. */
    private int place = -1;

    /** The encoded unit of the current run. */
    private UnitBytes bytes;

    Messages(boolean limited) {
      this.limited = limited;
    }

    @Override
    public boolean hasNext() {
      return nextDeletion < deleted.size() || nextRun < added.size();
    }

    @Override
    public ByteSlice next() {
      if (nextDeletion < deleted.size()) {
        return deleted.get(nextDeletion++);
      }
      if (nextRun == added.size()) {
        throw new NoSuchElementException();
      }
      return piece(added.get(nextRun));
    }

    private ByteSlice piece(Run run) {
      if (place < 0 && (nextRun == 0 || added.get(nextRun - 1).unit() != run.unit())) {
        bytes = UnitBytes.of(run.unit(), limited);
      }
      int first = place < 0 ? run.first() : place;
      var slice = bytes.slice(first, run.end(), PIECE);
      int after = Math.min(run.end(), bytes.after(slice, first));
      for (int i = first; i < after; i++) {
        if (bytes.tooLong(i)) {
          tooLong.add(run.unit().flows().get(i));
        }
      }
      place = after;
      if (after == run.end()) {
        nextRun++;
        place = -1;
      }
      return slice;
    }
  }
}
