package io.heddle.openflow.update;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.common.collect.ForwardingList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.heddle.compiler.FollowedNetwork;
import io.heddle.compiler.Tenants;
import io.heddle.compiler.TestNetwork;
import io.heddle.engine.Domain;
import io.heddle.feature.Features;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Coverage;
import io.heddle.framework.plan.Feature;
import io.heddle.framework.plan.FlowSum;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.plan.Unit;
import io.heddle.model.Rotation;
import io.heddle.model.store.Edit;
import io.heddle.openflow.message.FlowBytes;
import io.heddle.openflow.message.Protocol;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.PortGroup;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sessions know a switch by the totals of the compiler's layers, and not by its single flows. */
class SharedLayersTest {
  private TestNetwork world = new TestNetwork();
  private FollowedNetwork network = new FollowedNetwork(world);
  private final Set<Unit> visited = new HashSet<>();

  /** What the bundles of a chassis' owners have left on its switch. */
  private final class Host {
    final Map<Long, Integer> tables = new HashMap<>();
    final Meters meters = new Meters();
    final String name;
    Reconciler owner;
    long checksum;

    Host(String name) {
      this.name = name;
      owner = session();
      apply(owner.resync(new FlowDump(), meters, ZoneUses.NONE));
    }

    Reconciler session() {
      var session = new Reconciler();
      network.follow(name, session.plan()::take);
      return session;
    }

    Optional<Bundle> takeOver() {
      owner = session();
      long inTables = tables.values().stream().mapToLong(FlowSum::weight).sum();
      return owner.adopt(
          new FlowSum(tables.size(), checksum, inTables, 0), meters, LastSession.NONE);
    }

    /** Fails unless each message changes a flow, and the switch has its plan afterwards. */
    void apply(Bundle bundle) {
      meters.also(1, bundle.meters());
      checksum = bundle.checksum();
      bundle
          .messages(true)
          .forEachRemaining(
              slice -> {
                var bytes = ByteBuffer.wrap(slice.bytes());
                for (int at = slice.from();
                    at < slice.from() + slice.length();
                    at += bytes.getChar(at + 2)) {
                  int mod = at + FlowBytes.BUNDLE_ADD + Protocol.HEADER;
                  int table = bytes.get(mod + 16) & 0xff;
                  assertTrue(
                      bytes.get(mod + 17) == Protocol.FLOW_ADD
                          ? tables.put(bytes.getLong(mod), table) == null
                          : tables.remove(bytes.getLong(mod), table));
                }
              });
      var planned =
          plan()
              .flatMap(unit -> unit.flows().stream())
              .map(Flow::cookie)
              .collect(Collectors.toSet());
      assertEquals(planned, tables.keySet());
      assertEquals(planned.stream().mapToLong(cookie -> cookie).sum(), checksum);
      assertEquals(planned.size(), owner.flows());
    }

    Stream<Unit> plan() {
      return world.network().plan(world.uuid(Chassis.class, name));
    }
  }

  private Host inCloud(String name) {
    network.commit(Tenants.cloud(2));
    IntStream.range(0, 4).forEach(t -> network.commit(Tenants.tenant(t, false, "hv0", "hv1")));
    return new Host(name);
  }

  /** Makes the units record each access to their flows. */
  private void watch(Iterable<Unit> units) throws ReflectiveOperationException {
    var field = Unit.class.getDeclaredField("flows");
    field.setAccessible(true);
    for (var unit : units) {
      var flows = unit.flows();
      field.set(
          unit,
          new ForwardingList<Flow>() {
            @Override
            protected List<Flow> delegate() {
              visited.add(unit);
              return flows;
            }
          });
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"hv0", "gw0"})
  void takingOverACorrectHostVisitsNoFlow(String name) throws Exception {
    var host = inCloud(name);
    var zones = host.owner.zones();
    var before = host.plan().toList();
    watch(before);

    var bundle = host.takeOver().orElseThrow();
    assertEquals(0, visited.size());
    assertTrue(bundle.isEmpty() && bundle.zones().isEmpty() && bundle.ended().isEmpty());
    assertEquals(zones.owned(), host.owner.zones().owned());
    assertEquals(zones.backends().all(), host.owner.zones().backends().all());

    // The visits are not merely put off until the first change.
    network.commit(TestNetwork.chassis("hv2", 9, "geneve", "vxlan"));
    network.commit(Tenants.tenant(4, false, "hv0", "hv2"));
    var next = host.owner.next();
    assertEquals(0, host.plan().filter(visited::contains).count());
    host.apply(next);
    assertEquals(before.size(), visited.size(), "the test sees visits");
  }

  @ParameterizedTest
  @ValueSource(strings = {"hv0", "gw0"})
  void aHostThatIsBehindGetsWhatItsLastOwnerWouldHaveSent(String name) {
    var host = inCloud(name);
    network.commit(Tenants.tenant(4, false, "hv0", "hv1"));
    network.commit(Edit.delete(LogicalSwitchPort.class, "p1-0"));
    network.commit(Edit.delete(LogicalSwitchPort.class, "p1-1"));
    var missed = host.owner.next();
    var bundle = host.takeOver().orElseThrow();
    host.apply(bundle);
    assertFalse(missed.zones().isEmpty());
    assertEquals(missed.zones(), bundle.zones());
    assertEquals(missed.ended(), bundle.ended());
  }

  @Test
  void aHostWithoutItsMetersIsRead() {
    var host = inCloud("hv0");
    host.meters.forget();
    assertEquals(Optional.empty(), host.takeOver());
  }

  /** The group "gFLN" has the flow F in the layer L, whichever other groups have it. */
  private final class Repeating implements Feature {
    @Override
    public List<Rule<?>> rules() {
      return List.of(
          Rule.forEach(
              Domain.rows(PortGroup.class),
              (uuid, reads, out) -> {
                var name = world.snapshot().row(PortGroup.class, uuid).orElseThrow().name();
                var layers =
                    List.of(
                        new Layer.Pipeline(),
                        new Layer.Tunnels("geneve"),
                        new Layer.Host(world.uuid(Chassis.class, "hv0")),
                        new Layer.Host(world.uuid(Chassis.class, "hv1")));
                out.flow(
                    layers.get(name.charAt(2) - '0'),
                    Flow.onMiss(Table.SWITCH_IN_LEARN)
                        .with(Match.of(Field.DATAPATH, name.charAt(1)), List.of()));
              }));
    }

    @Override
    public Coverage coverage() {
      throw new UnsupportedOperationException();
    }
  }

  @Test
  void aFlowInSeveralLayersIsOnTheSwitchOnceUntilTheLastLosesIt() {
    world =
        new TestNetwork(
            Lists.newArrayList(Iterables.concat(Features.ALL, List.of(new Repeating()))));
    network = new FollowedNetwork(world);
    network.commit(Tenants.cloud(2));
    var host = new Host("hv0");
    var random = Rotation.random(5);
    var groups = new ArrayList<String>();
    for (int i = 0; i < 200; i++) {
      if (random.nextInt(8) < groups.size()) {
        network.commit(Edit.delete(PortGroup.class, groups.remove(random.nextInt(groups.size()))));
      } else {
        groups.add(0, "g" + random.nextInt(3) + random.nextInt(4) + i);
        network.commit(Edit.put(PortGroup.newBuilder().setName(groups.get(0)).build()));
      }
      if (random.nextBoolean()) {
        host.apply(host.owner.next());
        if (random.nextInt(4) == 0) {
          host.apply(host.takeOver().orElseThrow());
        }
      }
    }
  }
}
