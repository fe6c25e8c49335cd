package io.heddle.northbound.bgp;

import static io.heddle.northbound.bgp.wire.Hex.update;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.model.MemoryStore;
import io.heddle.model.SettableMembership;
import io.heddle.model.bgp.Announcement;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.bgp.Attributes;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.bgp.Nlri;
import io.heddle.model.cluster.MemberMessenger;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.LearnedRoute;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.Operation;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** A speaker and its learner, with a scripted peer and the router {@code r}. */
abstract class SpeakerTestBase {
  static final String END_OF_RIB = update("", "", "");
  static final String REFRESH = " 02 00 ";

  /** Graceful restart for 60 seconds, with IPv4 forwarding. */
  static final String RESTART = " 40 06 003c 00010180 ";

  static final String FIRST = "10 0a01";
  static final String SECOND = "10 0a02";

  final MemoryStore store = new MemoryStore();
  final SettableMembership membership = new SettableMembership(View.alone("m1", 1));
  final Announcements announcements = new Announcements();
  final Problems problems = new Problems();
  ScriptedPeer peer;
  Speaker speaker;
  RouteLearner learner;

  abstract ScriptedPeer newPeer() throws IOException;

  abstract PeerSockets sockets();

  abstract Scheduler scheduler();

  @BeforeEach
  void build() throws IOException {
    peer = newPeer();
    commit(router("r", "198.51.100.1/24"));
  }

  @AfterEach
  void end() throws IOException {
    stop();
    peer.close();
  }

  void start(int limit) {
    speaker = new Speaker(store, membership, announcements, problems, this::sockets, scheduler());
    learner = new RouteLearner(store, membership, speaker, problems, MemberMessenger.NONE, limit);
  }

  void start(BgpPeer.Builder row) {
    commit(Edit.put(row.build()));
    start(BgpLimits.LEARNED_ROUTES);
    announcements.replace(List.of(), store.snapshot().revision());
  }

  void stop() {
    learner.close();
    speaker.close();
  }

  static Operation[] router(String name, String network) {
    return new Operation[] {
      Edit.put(
          LogicalRouter.newBuilder().setName(name).putOptions("dynamic-routing", "true").build()),
      Edit.put(
          LogicalRouterPort.newBuilder()
              .setName(name + "-pub")
              .setLogicalRouter(name)
              .setMac("0e:00:00:00:00:01")
              .addNetworks(network)
              .build())
    };
  }

  void commit(Operation... operations) {
    assertInstanceOf(Outcome.Committed.class, store.commit(Edit.transaction(operations)).join());
  }

  List<String> learned() {
    return store.snapshot().rows(LearnedRoute.class).values().stream()
        .map(row -> row.as(LearnedRoute.class).getIpPrefix())
        .sorted()
        .toList();
  }

  List<String> problems() {
    return problems.list().stream()
        .map(Problem::message)
        .map(text -> text.replaceFirst(";.*", ""))
        .toList();
  }

  static Announcement route(String network, long nextHop, int metric) {
    return new Announcement(
        "",
        new Nlri.Unicast(Prefix.parseNetwork(network).orElseThrow()),
        Attributes.via(Address.ipv4(nextHop)).withMetric(metric),
        "test");
  }
}
