package io.heddle.northbound.bgp;

import io.heddle.runtime.Scheduler;
import io.heddle.runtime.VirtualTime;
import java.time.Duration;
import java.util.function.Supplier;

/** A speaker and its peers in virtual time. {@link SessionFaultsTest} has real sockets. */
abstract class VirtualSpeakerTestBase extends SpeakerTestBase {
  final VirtualTime time = new VirtualTime(1);
  private final VirtualPeers peers = new VirtualPeers(time);

  @Override
  ScriptedPeer newPeer() {
    return peers.add();
  }

  @Override
  PeerSockets sockets() {
    return peers.sockets();
  }

  @Override
  Scheduler scheduler() {
    return time.process();
  }

  /** The limit is below the hold time and the stale times, which would also remove routes. */
  <T> void becomes(T expected, Supplier<T> actual) {
    time.becomes(expected, actual, Duration.ofSeconds(30));
  }
}
