package io.heddle.kubernetes;

import static io.heddle.kubernetes.Manifests.pod;
import static io.heddle.kubernetes.Manifests.twoNodes;
import static io.heddle.model.Eventually.becomes;
import static io.heddle.model.Eventually.eventually;
import static io.heddle.model.Eventually.stays;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.object.Pod;
import io.heddle.model.MemoryStore;
import io.heddle.model.activity.RepeatedLists;
import io.heddle.model.cluster.Membership;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.problem.Impact;
import io.heddle.model.problem.Problem;
import io.heddle.model.problem.Problems;
import io.heddle.model.schema.Row;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store.Subscription;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

class WatcherTest {
  private static final String PODS =
      pod("shop/a", "n1", "") + pod("shop/b", "n1", "") + pod("shop/c", "n2", "");

  private final MemoryStore store = new TracedCluster().store;
  private final Problems problems = new Problems();
  private volatile Membership.View view = Membership.View.alone("m1", 1);
  private FakeApiServer server;
  @TempDir private Path folder;

  @BeforeEach
  void startServer() throws IOException {
    server = new FakeApiServer();
    server.apply(twoNodes() + PODS);
  }

  @AfterEach
  void stopServer() {
    server.close();
  }

  private Watcher start() throws IOException {
    return start("token: t");
  }

  private Watcher start(String credentials) throws IOException {
    var config =
        Files.writeString(
            folder.resolve("config"),
            """
            apiVersion: v1
            kind: Config
            current-context: c
            contexts: [{name: c, context: {cluster: c, user: u}}]
            clusters: [{name: c, cluster: {server: "%s"}}]
            users: [{name: u, user: {%s}}]
            """
                .formatted(server.url(), credentials));
    var membership =
        new Membership() {
          @Override
          public UUID cluster() {
            return new UUID(0, 1);
          }

          @Override
          public View view() {
            return view;
          }

          @Override
          public Subscription subscribe(Consumer<View> listener) {
            return new Subscription() {
              @Override
              public View from() {
                return view;
              }

              @Override
              public void close() {}
            };
          }
        };
    return new Watcher(
        store,
        membership,
        problems,
        WatcherSettings.location(config.toString(), ""),
        TestCluster.SETTINGS,
        Scheduler.system());
  }

  private List<String> pods() {
    return store.snapshot().rows(LogicalSwitchPort.class).values().stream()
        .map(Row::name)
        .filter(name -> name.startsWith("shop/"))
        .map(name -> name.substring("shop/".length()))
        .sorted()
        .toList();
  }

  private boolean reports(String text) {
    return problems.list().stream()
        .map(Problem::message)
        .anyMatch(message -> message.contains(text));
  }

  @Test
  void aTokenFileIsReadAgainWhenItRotates() throws IOException {
    var token = Files.writeString(folder.resolve("token"), "first\n");
    try (var unused = start("tokenFile: token")) {
      becomes(List.of("a", "b", "c"), this::pods);
      assertEquals("Bearer first", server.authorization);
      Files.writeString(token, "second\n");
      server.deleteUnseen(pod("shop/c", "n2", ""));
      becomes("Bearer second", () -> server.authorization);
    }
  }

  @Test
  void textBeyondAsciiArrivesWholeAndCausesNoList() throws IOException {
    try (var unused = start()) {
      becomes(List.of("a", "b", "c"), this::pods);
      var text = "Café 東京 😀";
      for (var name : List.of("d", "e", "f")) {
        server.apply(Manifests.annotated(pod("shop/" + name, "n2", ""), "description", text));
        eventually("the pod", () -> pods().contains(name));
      }
      server.apply(
          Manifests.annotated(pod("shop/g", "n2", ""), "kubernetes.io/egress-bandwidth", "é東"));
      eventually("the problem quotes the text", () -> reports("é東"));
      assertEquals(1, server.podLists.get());
    }
  }

  @Test
  void followsChangesAndDeletesNothingForAHalfList() throws IOException {
    try (var unused = start()) {
      becomes(List.of("a", "b", "c"), this::pods);
      server.apply(pod("shop/d", "n2", ""));
      server.delete(pod("shop/c", "n2", ""));
      becomes(List.of("a", "b", "d"), this::pods);

      long relists = RepeatedLists.counts().getOrDefault("pods", 0L);
      server.halfLists = true;
      server.deleteUnseen(pod("shop/b", "n1", ""));
      eventually("the failure is reported", () -> reports("does not deliver its pods: error 500"));
      assertEquals(List.of("a", "b", "d"), pods());

      server.halfLists = false;
      becomes(List.of("a", "d"), this::pods);
      assertTrue(RepeatedLists.counts().get("pods") > relists);
      becomes(List.of(), problems::list);
    }

    long revision = store.snapshot().revision();
    server.halfLists = true;
    server.failedPages.set(0);
    try (var unused = start()) {
      eventually("lists have failed", () -> server.failedPages.get() > 4 && reports("error 500"));
      server.halfLists = false;
      becomes(List.of(), problems::list);
      assertEquals(revision, store.snapshot().revision());
    }
  }

  @Test
  void anUnknownFieldOfAnyShapeAffectsOnlyItsObject() throws IOException {
    var config =
        "deep: " + "[".repeat(600) + "]".repeat(600) + ", ? " + "x".repeat(60_000) + " : 1";
    server.apply(Manifests.network("shop/listed", "Layer2", config));
    try (var unused = start()) {
      becomes(List.of("a", "b", "c"), this::pods);
      server.apply(Manifests.network("shop/watched", "Layer2", config.replace("deep", "deeper")));
      eventually("the field is reported", () -> reports("deeper"));
    }
  }

  @Test
  void worksWithoutHeddlesKindsUntilTheyHaveObjects() throws IOException {
    server.refused.putAll(Map.of(ObjectKind.ADDRESS_POOL, 404, ObjectKind.EGRESS_ADDRESS, 404));
    try (var unused = start()) {
      becomes(List.of("a", "b", "c"), this::pods);
      server.apply(
          PoolCluster.pool("lan", "addresses: [192.0.2.50]")
              + PoolCluster.balancer("shop/web", 1, ""));
      server.refused.clear();
      eventually(
          "the refusal is reported", () -> reports("addresses cannot be written: error 403"));
      for (var part :
          List.of("/api/v1/namespaces/shop/services/web/status ", "192.0.2.50", "uid-shop/web")) {
        assertTrue(server.patches.toString().contains(part), server.patches::toString);
      }
    }

    server.refused.put(ObjectKind.ADDRESS_POOL, 403);
    try (var unused = start()) {
      eventually("the pools are missed", () -> reports("does not deliver its addresspools"));
    }
  }

  @Test
  void furtherPortsStayWhileTheirDefinitionsAreRefused() throws IOException {
    var blue =
        LogicalSwitch.newBuilder()
            .setName("blue")
            .putOtherConfig("subnet", "10.0.1.0/24")
            .putExternalIds("k8s.heddle.io/namespaces", "shop");
    store.commit(Edit.transaction(Edit.put(blue.build()))).join();
    server.apply(
        FurtherInterfacesTest.STORAGE
            + Manifests.annotated(pod("shop/a", "n1", ""), Pod.NETWORKS, "storage"));
    server.refused.put(ObjectKind.ATTACHMENT_DEFINITION, 404);
    try (var unused = start()) {
      becomes(List.of("a", "b", "c"), this::pods);
      server.refused.clear();
      becomes(List.of("a", "a/net1", "b", "c"), this::pods);
    }
    server.refused.put(ObjectKind.ATTACHMENT_DEFINITION, 403);
    try (var unused = start()) {
      eventually("they are missed", () -> reports("does not deliver its network-attachment"));
      assertTrue(pods().contains("a/net1"));
    }
  }

  @Test
  void aProblemOfAnAclIsAnEventOfItsPolicy() throws IOException {
    server.apply(Manifests.policy("shop/large", "podSelector: {}, ingress: [{}]"));
    try (var unused = start()) {
      becomes(List.of("a", "b", "c"), this::pods);
      var acl =
          store.snapshot().rows(Acl.class).values().stream()
              .filter(row -> row.as(Acl.class).getName().equals("shop/large"))
              .map(row -> row.uuid())
              .findAny();
      problems.replaceCommon(
          "compiler",
          List.of(new Problem("Acl", "shop/large", "too many flows", Impact.FAILURE, acl)));
      eventually("the policy has an event", () -> !server.events.isEmpty());
      var event = server.events.get(0);
      assertTrue(event.contains("uid-shop/large") && event.contains("too many flows"), event);
      assertEquals(1, problems.list().size());
    }
  }

  @Test
  void writesTheRowsWhenTheStoreIsBack() throws IOException {
    try (var unused = start()) {
      becomes(List.of("a", "b", "c"), this::pods);
      store.available(false);
      server.apply(pod("shop/d", "n2", ""));
      eventually("the failure is reported", () -> reports("rows cannot be written"));

      store.available(true);
      becomes(List.of("a", "b", "c", "d"), this::pods);
      becomes(List.of(), problems::list);
    }
  }

  @Test
  void noPodGetsAPortWhilePoliciesAreUnknown() throws IOException {
    server.refused.put(ObjectKind.NETWORK_POLICY, 403);
    server.refused.put(ObjectKind.CLUSTER_POLICY, 404);
    try (var unused = start()) {
      eventually(
          "the refusal is reported",
          () -> reports("does not deliver its networkpolicies: error 403"));
      stays("no pod has a port", Duration.ofSeconds(1), () -> pods().isEmpty());

      server.refused.remove(ObjectKind.NETWORK_POLICY);
      becomes(List.of("a", "b", "c"), this::pods);

      server.refused.clear();
      server.apply(
          Manifests.clusterPolicy(
              "names",
              "tier: Admin, priority: 1, subject: {namespaces: {}}, egress: [{action: Accept, to: [{domainNames: [a.example]}]}]"));
      eventually(
          "the policy has a problem and an event",
          () -> reports("domainNames") && !server.events.isEmpty());
      for (var part :
          List.of(
              "\"kind\":\"ClusterNetworkPolicy\"",
              "\"uid\":\"uid-names\"",
              "NotRealised",
              "domainNames")) {
        assertTrue(server.events.get(0).contains(part), server.events.get(0));
      }
    }
  }

  @Test
  void clusterPoliciesStayWhileAStartingServerDeniesTheirKind() throws IOException {
    server.apply(
        Manifests.clusterPolicy(
            "closed",
            "tier: Admin, priority: 1, subject: {namespaces: {}}, ingress: [{action: Deny, from: [{namespaces: {}}]}]"));
    try (var unused = start()) {
      becomes(List.of("a", "b", "c"), this::pods);
    }
    long revision = store.snapshot().revision();
    server.refused.put(ObjectKind.CLUSTER_POLICY, 404);
    try (var unused = start()) {
      stays("no row changes", Duration.ofSeconds(5), () -> store.snapshot().revision() == revision);
    }
  }

  @Test
  void onlyTheLeaderWrites() throws IOException {
    var members = new TreeSet<>(List.of("m1", "m2"));
    view = new Membership.View("m1", members, members, Optional.of("m2"), 1);
    try (var unused = start()) {
      stays("no pod has a port", Duration.ofSeconds(2), () -> pods().isEmpty());

      view = new Membership.View("m1", members, members, Optional.of("m1"), 2);
      becomes(List.of("a", "b", "c"), this::pods);
    }
  }

  @Test
  void aFollowerTakesOverWithoutAList() throws IOException {
    leads("m2", 1);
    try (var former = new TestCluster(store);
        var _ = start()) {
      eventually("the follower has listed", () -> server.podLists.get() == 1);
      former.apply(twoNodes() + PODS);
      server.apply(pod("shop/d", "n1", ""));
      stays("it writes nothing", Duration.ofSeconds(2), () -> pods().size() == 3);

      leads("m1", 2);
      becomes(List.of("a", "b", "c", "d"), this::pods);
      assertEquals(1, server.podLists.get());
    }
  }

  @Test
  void aNewLeaderWhoseWatchLagsListsAgain() throws IOException {
    leads("m2", 1);
    try (var former = new TestCluster(store);
        var _ = start()) {
      former.apply(twoNodes() + PODS);
      eventually("the follower watches", () -> server.watches.contains("pods"));
      server.pauseWatches();
      server.apply(pod("shop/d", "n1", ""));
      former.apply(pod("shop/d", "n1", ""));
      var port = store.snapshot().rowByName(LogicalSwitchPort.class, "shop/d");
      server.apply(pod("shop/e", "n1", ""));
      long relists = RepeatedLists.counts().get(RepeatedLists.ALL);

      leads("m1", 2);
      becomes(List.of("a", "b", "c", "d", "e"), this::pods);
      assertEquals(port, store.snapshot().rowByName(LogicalSwitchPort.class, "shop/d"));
      assertEquals(relists + 1, RepeatedLists.counts().get(RepeatedLists.ALL));
    }
  }

  @Test
  void aKindThatIsNotInstalledCostsNoRequestsUntilItsDefinitionAppears() throws IOException {
    server.showsDefinitions = true;
    server.refused.put(ObjectKind.CLUSTER_POLICY, 404);
    try (var _ = start()) {
      eventually(
          "the definitions are watched",
          () -> server.watches.contains("customresourcedefinitions"));
      becomes(List.of("a", "b", "c"), this::pods);
      int missed = server.missed.get();

      stays("no polling", Duration.ofSeconds(8), () -> server.missed.get() <= missed);

      server.apply(Manifests.clusterPolicy("odd", "tier: First, priority: 1, subject: {}"));
      server.install(ObjectKind.CLUSTER_POLICY);
      eventually("the policy is known", () -> !problems.list().isEmpty());
    }
  }

  private void leads(String leader, long term) {
    var members = new TreeSet<>(List.of("m1", "m2"));
    view = new Membership.View("m1", members, members, Optional.of(leader), term);
  }

  @Test
  void settingsAreReadInTheirUsualSpellingsOrRefusedByName() {
    var settings =
        WatcherSettings.translation(
            " 10.96.0.1/16; FD00:96::/112 ", "6640", "", "m1=192.0.2.1:6646, m2=[fd00::2]:6647");
    assertEquals("[10.96.0.0/16, fd00:96::/112]", settings.serviceNetworks().toString());
    assertEquals(Set.of(6640, 6646, 6647), settings.controllerPorts());
    assertEquals(
        Optional.of("https://192.0.2.1:6443"),
        WatcherSettings.location("", "192.0.2.1:6443").url());

    Map.<String, Executable>of(
            "kubernetes.service.networks", () -> WatcherSettings.translation("10.96/16"),
            "kubernetes.server", () -> WatcherSettings.location("", "tcp://a"),
            "kubernetes.config",
                () -> WatcherSettings.location(folder.resolve("none").toString(), ""))
        .forEach(
            (name, call) ->
                assertTrue(
                    assertThrows(IllegalArgumentException.class, call)
                        .getMessage()
                        .startsWith(name)));
  }
}
