package io.heddle.openflow.update;

import io.heddle.openflow.message.Requests;
import io.heddle.openflow.message.SwitchError;
import java.util.List;

/**
 * A bundle that waits until the connections of some conntrack zones are deleted, because it gives
 * the zones to other owners. For each zone Open vSwitch goes through all connections of the host,
 * so a barrier follows every few zones.
 */
public final class ZonePreparation {
  private static final int ZONES_AT_ONCE = 16;

  private final Bundle bundle;
  private final long revision;
  private final List<Integer> zones;
  private int flushed;
  private int xid;

  /**
   * @param revision revision of the plan that the switch has once the bundle has taken effect
   */
  public ZonePreparation(Bundle bundle, long revision) {
    this.bundle = bundle;
    this.revision = revision;
    this.zones = List.copyOf(bundle.zones());
  }

  public Bundle bundle() {
    return bundle;
  }

  public long revision() {
    return revision;
  }

  public boolean isOver() {
    return flushed == zones.size();
  }

  /** Returns the next requests, all with the given transaction ID. */
  public byte[] next(int id) {
    xid = id;
    int first = flushed;
    flushed = Math.min(zones.size(), first + ZONES_AT_ONCE);
    return Requests.flushZones(id, zones.subList(first, flushed));
  }

  /**
   * Handles the error if it concerns these requests, and skips the remaining zones. Returns whether
   * it does.
   */
  public boolean handles(SwitchError error) {
    if (error.xid() != xid) {
      return false;
    }
    flushed = zones.size();
    return true;
  }
}
