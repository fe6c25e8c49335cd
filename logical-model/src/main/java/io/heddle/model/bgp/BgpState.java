package io.heddle.model.bgp;

import io.heddle.model.net.Prefix;
import io.heddle.v1.BgpPaths;
import io.heddle.v1.BgpSession;
import java.util.List;
import java.util.Optional;

/** The sessions and routes of this member's speaker. */
public interface BgpState {
  /** A member without a speaker. */
  BgpState NONE =
      new BgpState() {
        @Override
        public List<BgpSession> sessions() {
          return List.of();
        }

        @Override
        public BgpPaths paths(boolean received, Optional<Prefix> network, int limit) {
          return BgpPaths.getDefaultInstance();
        }
      };

  /** By the name of the peer; none if the speaker does not answer within a second. */
  List<BgpSession> sessions();

  /**
   * Lists the announced routes, or those that any member has received.
   *
   * @param network only routes that overlap with it
   * @param limit the maximum number of destinations
   */
  BgpPaths paths(boolean received, Optional<Prefix> network, int limit);
}
