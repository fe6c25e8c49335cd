package io.heddle.northbound.collector;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.model.LocalMessenger;
import io.heddle.model.MemoryStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.Membership;
import io.heddle.model.net.AddressText;
import io.heddle.model.observation.Cause;
import io.heddle.model.observation.Mark;
import io.heddle.model.observation.Observations;
import io.heddle.model.observation.SampleNames;
import io.heddle.model.observation.SampledPacket;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.ConnectionQuery;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Each member has the samples of its own hosts, and any member reports those of all. */
class ClusterConnectionsTest {
  private final VirtualTime time = new VirtualTime(1);
  private final LocalMessenger messages = new LocalMessenger();
  private final MemoryStore store = new MemoryStore();

  /** A member of three, of which m3 is down, with one sample to this port. */
  private ClusterConnections member(String name, int port) {
    var own = new Observations(time.process().clock(), () -> 0);
    var address = AddressText.address("10.0.0.1");
    var mark = new Mark(Cause.NO_ROUTE, 0, 1, 1, 0);
    own.add(
        new SampledPacket(new UUID(0, port), mark, "", address, address, 6, port),
        1,
        new SampleNames(store.snapshot()));
    own.lost(port);
    var all = new TreeSet<>(List.of("m1", "m2", "m3"));
    var view = new Membership.View(name, all, all.headSet("m3"), Optional.of("m1"), 1);
    return new ClusterConnections(
        own, store, new SettableMembership(view), messages.of(name), time.process());
  }

  @Test
  void allMembersReportAllConnectionsAndNameTheSilentOne() {
    try (var m1 = member("m1", 22);
        var m2 = member("m2", 80)) {
      for (var member : List.of(m1, m2)) {
        var report = time.join(member.read(ConnectionQuery.getDefaultInstance()));
        assertEquals(
            List.of(22, 80),
            report.getConnectionsList().stream().map(c -> c.getPort()).sorted().toList());
        assertEquals(102, report.getSampling().getLost());
        assertEquals(List.of("m3"), report.getSilentMembersList());

        var filtered = time.join(member.read(ConnectionQuery.newBuilder().setPort("80").build()));
        assertEquals(1, filtered.getConnectionsCount());
      }
    }
  }
}
