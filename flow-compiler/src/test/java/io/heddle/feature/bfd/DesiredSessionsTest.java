package io.heddle.feature.bfd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.protobuf.Message;
import io.heddle.engine.LiveQuery;
import io.heddle.framework.punt.RoutedHost;
import io.heddle.model.Depth;
import io.heddle.model.Rotation;
import io.heddle.model.Work;
import io.heddle.model.state.Change;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.v1.Bfd;
import io.heddle.v1.Chassis;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import io.heddle.v1.StaticRoute;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DesiredSessionsTest {
  private final RoutedHost host = new RoutedHost();
  private final Store store = host.store().valid();
  private final LiveQuery<UUID, DesiredSessions.Desired> desiredSessions = DesiredSessions.query();
  private final List<Change> pending = new ArrayList<>();
  private final Random random = Rotation.random(7);
  private Snapshot snapshot;
  private final Store.Subscription subscription = store.subscribe(this::follow);

  DesiredSessionsTest() {
    snapshot = subscription.from();
  }

  @AfterEach
  void end() {
    subscription.close();
  }

  private void follow(Snapshot after, List<Change> changes) {

    snapshot = after;
    pending.addAll(changes);
  }

  private boolean commit(Operation operation) {
    var outcome = store.commit(Edit.observation(operation)).join();
    return outcome instanceof Outcome.Committed;
  }

  private Set<UUID> update() {
    var changed = desiredSessions.update(snapshot, pending);
    pending.clear();
    return Set.copyOf(Lists.transform(changed, LiveQuery.Changed::key));
  }

  private static Map<UUID, DesiredSession> all(LiveQuery<UUID, DesiredSessions.Desired> query) {
    return Maps.transformValues(query.answers(), DesiredSessions.Desired::session);
  }

  private <T extends Message> List<UUID> uuids(Class<T> type) {
    return snapshot.rows(type).keySet().stream().toList();
  }

  /** One of the UUIDs, or a UUID without a row if there are none. */
  private UUID pick(List<UUID> uuids) {
    return uuids.isEmpty() ? new UUID(0, 0) : uuids.get(random.nextInt(uuids.size()));
  }

  private String ip() {
    return "10.0.0." + (2 + random.nextInt(4));
  }

  private String network() {
    return "s" + (1 + random.nextInt(3));
  }

  private int few() {
    return random.nextInt(6);
  }

  private static LogicalRouterPort routerPort(String name, String router, String address) {
    return LogicalRouterPort.newBuilder()
        .setName(name)
        .setLogicalRouter(router)
        .setMac("0e:00:00:00:00:01")
        .addNetworks(address)
        .build();
  }

  private static LogicalSwitchPort leading(String name, String network, String routerPort) {
    return LogicalSwitchPort.newBuilder()
        .setName(name)
        .setLogicalSwitch(network)
        .setType("router")
        .addAddresses("router")
        .putOptions("router-port", routerPort)
        .build();
  }

  private LogicalSwitchPort vm() {
    var port = LogicalSwitchPort.newBuilder().setName("vm" + few()).setLogicalSwitch(network());
    if (random.nextInt(4) == 0) {
      port.putOptions("requested-chassis", "hv" + few() + ",hv" + few());
    }
    return switch (random.nextInt(3)) {
      case 0 -> port.addAddresses("unknown").build();
      case 1 -> port.addAddresses("0a:00:00:00:00:0" + few() + " " + ip()).build();
      default -> port.build();
    };
  }

  private LogicalSwitchPort link() {
    int from = 1 + random.nextInt(3);
    int to = 1 + from % 3;
    boolean back = random.nextBoolean();
    return LogicalSwitchPort.newBuilder()
        .setName(back ? to + "to" + from : from + "to" + to)
        .setLogicalSwitch("s" + (back ? to : from))
        .setType("switch")
        .setPeer(back ? from + "to" + to : to + "to" + from)
        .build();
  }

  /** A random operation, which may be refused. */
  private Operation operation() {
    return switch (random.nextInt(16)) {
      case 0 -> Edit.put(LogicalSwitch.newBuilder().setName(network()).build());
      case 1 ->
          Edit.put(Chassis.newBuilder().setName("hv" + few()).setHostname("hv" + few()).build());
      case 2 -> Edit.put(LogicalRouter.newBuilder().setName("r" + (1 + few() % 2)).build());
      case 3 -> Edit.put(routerPort("rp" + few() % 2, "r" + (1 + few() % 2), ip() + "/24"));
      case 4 -> Edit.put(leading("l" + few(), network(), "rp" + few() % 2));
      case 5, 6 -> Edit.put(vm());
      case 7 -> Edit.put(link());
      case 8, 9 ->
          Edit.put(
              PortBinding.newBuilder()
                  .setLogicalPort("vm" + few())
                  .setChassis(pick(uuids(Chassis.class)).toString())
                  .setInterface("i" + random.nextInt(100))
                  .setOfport(few())
                  .build());
      case 10 ->
          Edit.put(
              Bfd.newBuilder()
                  .setLogicalPort(random.nextBoolean() ? "r1-s1" : "rp" + few() % 2)
                  .setDstIp(ip())
                  .build());
      case 11 ->
          Edit.put(
              StaticRoute.newBuilder()
                  .setLogicalRouter("r1")
                  .setIpPrefix("10." + random.nextInt(200) + ".0.0/16")
                  .setNexthop(ip())
                  .setBfd(pick(uuids(Bfd.class)).toString())
                  .build());
      case 12 -> {
        var up = LogicalSwitchPort.newBuilder().setUp(random.nextBoolean()).build();
        yield Edit.update(pick(uuids(LogicalSwitchPort.class)), up, "up");
      }
      case 13 -> {
        var to = vm().toBuilder().clearName().clearLogicalSwitch();
        var row = to.setType(random.nextInt(4) == 0 ? "switch" : "").build();
        yield Edit.update(pick(uuids(LogicalSwitchPort.class)), row, "addresses", "type");
      }
      case 14 -> {
        var status = Bfd.newBuilder().setStatus("down").build();
        yield Edit.update(pick(uuids(Bfd.class)), status, "status");
      }
      default -> deletion();
    };
  }

  private Operation deletion() {
    var types =
        List.of(
            LogicalSwitchPort.class,
            PortBinding.class,
            PortBinding.class,
            StaticRoute.class,
            Bfd.class,
            LogicalRouterPort.class,
            LogicalRouter.class,
            LogicalSwitch.class,
            Chassis.class);
    var type = types.get(random.nextInt(types.size()));
    var uuids = uuids(type);
    // The last chassis stays, so that ports can be bound to it.
    boolean goes = !uuids.isEmpty() && (type != Chassis.class || uuids.size() > 1);
    return goes ? Edit.delete(type, pick(uuids)) : operation();
  }

  @Test
  void incrementalUpdatesEqualAFullComputation() {
    var kinds = new HashSet<Class<?>>();
    int watched = 0;
    int done = 0;
    int steps = Depth.choose(1_200, 3_000);
    for (int step = 0; step < steps; step++) {
      done += commit(operation()) ? 1 : 0;
      if (random.nextInt(3) > 0) {
        continue;
      }
      update();
      var anew = DesiredSessions.query();
      anew.update(snapshot, List.of());
      assertEquals(all(anew), all(desiredSessions), "after step " + step);
      for (var wish : all(desiredSessions).values()) {
        kinds.add(wish.getClass());
        watched += wish instanceof DesiredSession.Watch ? 1 : 0;
      }
    }
    assertTrue(done > steps / 6, "few were committed: " + done);
    assertEquals(
        Set.of(
            DesiredSession.Unused.class,
            DesiredSession.Impossible.class,
            DesiredSession.Watch.class),
        kinds);
    assertTrue(watched > Depth.choose(0, 250), "few could be watched: " + watched);
  }

  private UUID watched(String neighbour) {
    host.commit(Edit.put(Bfd.newBuilder().setLogicalPort("r1-s1").setDstIp(neighbour).build()));
    var session =
        snapshot.rows(Bfd.class).values().stream()
            .filter(row -> row.as(Bfd.class).getDstIp().equals(neighbour))
            .findFirst()
            .orElseThrow()
            .uuid();
    host.commit(
        Edit.put(
            StaticRoute.newBuilder()
                .setLogicalRouter("r1")
                .setIpPrefix("10.9.0.0/16")
                .setNexthop(neighbour)
                .setBfd(session.toString())
                .build()));
    return session;
  }

  private void bind(String port, int ofport) {
    host.commit(
        Edit.put(
            PortBinding.newBuilder()
                .setLogicalPort(port)
                .setChassis(host.chassis().toString())
                .setInterface(port)
                .setOfport(ofport)
                .build()));
  }

  private static LogicalSwitchPort port(String name, String addresses) {
    return LogicalSwitchPort.newBuilder()
        .setName(name)
        .setLogicalSwitch("s1")
        .addAddresses(addresses)
        .build();
  }

  @Test
  void theSessionOfAnExitNeedsNoRouteAndFollowsTheGateway() {
    commit(
        Edit.put(
            port("phys", "unknown").toBuilder()
                .setType("localnet")
                .putOptions("network_name", "phys")
                .build()));
    bind("phys", 2);
    var session = new UUID(7, 7);
    commit(
        Edit.put(session, Bfd.newBuilder().setLogicalPort("r1-s1").setDstIp("10.0.0.254").build()));
    update();
    assertEquals(new DesiredSession.Unused(), all(desiredSessions).get(session));
    commit(
        Edit.put(
            LogicalRouter.newBuilder()
                .setName("r1")
                .putOptions("dynamic-routing", "true")
                .build()));
    assertEquals(host.chassis(), chassisOf(session));

    for (int n = 1; n <= 2; n++) {
      commit(Edit.put(new UUID(8, n), Chassis.newBuilder().setName("gw" + n).build()));
      commit(
          Edit.put(
              GatewayChassis.newBuilder()
                  .setName("g" + n)
                  .addRouterPorts("r1-s1")
                  .setChassisName("gw" + n)
                  .setPriority(n)
                  .build()));
    }
    assertEquals(new UUID(8, 2), chassisOf(session));
    commit(Edit.put(Chassis.newBuilder().setName("gw2").setDrainStage("drained").build()));
    assertEquals(new UUID(8, 1), chassisOf(session));
  }

  private UUID chassisOf(UUID session) {
    update();
    return ((DesiredSession.Watch) all(desiredSessions).get(session)).chassis();
  }

  @Test
  void unrelatedChangesUpdateNoSession() {
    var known = watched("10.0.0.2");
    var unknown = watched("10.0.0.99");
    assertEquals(Set.of(known, unknown), update());

    host.commit(Edit.put(port("other", "0a:00:00:00:00:03 10.0.0.3")));
    bind("other", 2);
    host.commit(Edit.put(LogicalRouter.newBuilder().setName("r2").build()));
    assertEquals(Set.of(), update());

    host.commit(Edit.put(port("stranger", "unknown")));
    assertEquals(Set.of(), update(), "the port is not bound yet");
    bind("stranger", 3);
    assertEquals(Set.of(unknown), update());

    var binding = snapshot.index(PortBinding.class, "logical_port", "vm").iterator().next();
    host.commit(Edit.delete(PortBinding.class, binding));
    assertEquals(Set.of(known), update());
  }

  @Test
  void anotherPortCostsNothingPerSession() {
    Work.assertLocal("another port", withSessions(2), new DesiredSessionsTest().withSessions(60));
  }

  private IntToLongFunction withSessions(int count) {
    IntStream.range(100, 100 + count).forEach(n -> watched("10.0.0." + n));
    update();
    return n -> {
      host.commit(Edit.put(port("other" + n, "0a:00:00:00:01:%02x 10.0.1.%d".formatted(n, n))));
      bind("other" + n, 10 + n);
      var work = new Work();
      work.run(this::update);
      return work.take();
    };
  }
}
