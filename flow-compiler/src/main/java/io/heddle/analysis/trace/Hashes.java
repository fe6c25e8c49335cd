package io.heddle.analysis.trace;

import io.heddle.framework.flow.Action;
import io.heddle.framework.packet.Packet;

/**
 * The hashes by which switches choose among back ends and next hops. Real ones depend on how Open
 * vSwitch was built, and on random keys of Linux.
 */
public interface Hashes {
  /** Always chooses the first member. */
  Hashes FIRST =
      new Hashes() {
        @Override
        public int ofDatapath(Packet packet) {
          return 0;
        }

        @Override
        public int member(Action.Select select, int hash) {
          return 0;
        }

        @Override
        public int member(Action.Multipath multipath, Packet packet) {
          return 0;
        }
      };

  /**
   * Returns the hash that the datapath computes for the first group on a host. Later groups use it
   * too, even after a translation (pick_dp_hash_select_group in ofproto-dpif-xlate.c).
   */
  int ofDatapath(Packet packet);

  int member(Action.Select select, int hash);

  int member(Action.Multipath multipath, Packet packet);
}
