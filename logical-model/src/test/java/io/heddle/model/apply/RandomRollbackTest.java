package io.heddle.model.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.heddle.model.DeltaReplay;
import io.heddle.model.Rollbacks;
import io.heddle.model.Seeds;
import io.heddle.model.TestRows;
import io.heddle.model.net.Address;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Outcome;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;

/** Rollbacks in random histories that compete for few names, keys, tags, subnets and addresses. */
class RandomRollbackTest {
  private static final int COMMITS = 150;
  private static final Pattern NAMED = Pattern.compile("the later revision (\\d+) ");

  private final TestRows rows = Rollbacks.current();
  private Random random = new Random(0);

  @ParameterizedTest
  @Seeds(
      value = 6,
      kept = {1, 2, 3, 4, 5, 6, 880870107, 40797707, 203500606, 203500632})
  void rollbackOfTheLastCommitRestoresAllRows(long seed) throws IOException {
    random = new Random(seed);
    int commits = 0;
    for (int i = 0; i < COMMITS; i++) {
      var before = rows.snapshot;
      if (change()) {
        commits++;
        var undone = Rollbacks.assertRestores(before, rows.snapshot);
        assertSameAllocations(undone);
        rows.snapshot = random.nextInt(4) == 0 ? undone : rows.snapshot;
      }
    }
    assertTrue(commits > COMMITS / 4, commits + " commits");
  }

  @ParameterizedTest
  @Seeds(
      value = 6,
      kept = {880870124, 40797920})
  void olderCommitIsUndoneExactlyOrLaterOnesAreNamed(long seed) throws IOException {
    random = new Random(seed);
    var states = new ArrayList<List<Snapshot>>();
    int refused = 0;
    int done = 0;
    for (int i = 0; i < COMMITS; i++) {
      var before = rows.snapshot;
      if (change()
          && !Rollbacks.configuration(before).equals(Rollbacks.configuration(rows.snapshot))) {
        states.add(List.of(before, rows.snapshot));
        var chosen = states.get(Math.max(0, states.size() - 1 - random.nextInt(6)));
        boolean possible = tryRollback(chosen.get(0), chosen.get(1));
        done += possible ? 1 : 0;
        refused += possible ? 0 : 1;
      }
    }
    assertTrue(done > 5 && refused > 2, done + " done, " + refused + " refused");
  }

  private boolean tryRollback(Snapshot before, Snapshot after) throws IOException {
    var transaction = Rollbacks.of(after.revision());
    var result = DeltaReplay.apply(rows.snapshot, transaction);
    var again = StateMachine.apply(Rollbacks.restarted(rows.snapshot), transaction);
    assertEquals(result.outcome(), again.outcome(), "after a restart");
    assertEquals(result.changes(), again.changes(), "after a restart");
    if (result.outcome() instanceof Outcome.Refused refused) {
      var named = NAMED.matcher(refused.violations().get(0).message());
      assertTrue(named.find(), refused::toString);
      assertTrue(Long.parseLong(named.group(1)) > after.revision(), refused::toString);
      return false;
    }
    var was = Rollbacks.configuration(before);
    var became = Rollbacks.configuration(after);
    var expected = Rollbacks.configuration(rows.snapshot);
    Stream.concat(was.keySet().stream(), became.keySet().stream())
        .filter(uuid -> !Objects.equals(was.get(uuid), became.get(uuid)))
        .forEach(
            uuid ->
                expected.compute(
                    uuid, (same, row) -> undone(was.get(uuid), became.get(uuid), row)));
    var actual = Rollbacks.configuration(result.snapshot());
    assertEquals(expected.keySet(), actual.keySet());
    expected.forEach(
        (uuid, row) ->
            assertTrue(
                (row.created() == actual.get(uuid).created()
                        && parts(row).equals(parts(actual.get(uuid))))
                    || waits(row),
                () -> row + " became " + actual.get(uuid)));
    assertSameAllocations(result.snapshot());
    return true;
  }

  /** A modified row loses the parts that the commit added, and regains those that it removed. */
  private static Row undone(Row was, Row became, Row now) {
    if (was == null || became == null) {
      return was;
    } else if (now == null) {
      return null;
    }
    var parts = new HashSet<>(parts(now));
    parts.removeIf(part -> parts(became).contains(part) && !parts(was).contains(part));
    parts(was).stream().filter(part -> !parts(became).contains(part)).forEach(parts::add);
    var value = now.value().newBuilderForType();
    for (var part : parts) {
      if (part.getKey().isRepeated()) {
        value.addRepeatedField(part.getKey(), part.getValue());
      } else {
        assertFalse(value.hasField(part.getKey()), "a later value was overwritten");
        value.setField(part.getKey(), part.getValue());
      }
    }
    return new Row(now.uuid(), value.build(), now.created(), 0);
  }

  /** The values of all fields, each element on its own. */
  private static Set<Map.Entry<FieldDescriptor, Object>> parts(Row row) {
    var parts = new HashSet<Map.Entry<FieldDescriptor, Object>>();
    row.value()
        .getAllFields()
        .forEach(
            (field, value) -> {
              List<?> elements = value instanceof List<?> list ? list : List.of(value);
              elements.forEach(element -> parts.add(Map.entry(field, element)));
            });
    return parts;
  }

  /** Such a row may get what the rollback releases, and a router port follows its switch. */
  private static boolean waits(Row row) {
    return row.value() instanceof LogicalSwitch network
        ? network.containsOtherConfig("subnet_pool") && !network.containsOtherConfig("subnet")
        : (row.value() instanceof LogicalRouterPort port && port.getNetworksCount() == 0)
            || (row.value() instanceof LogicalSwitchPort vm
                && vm.getAddressesList().contains("dynamic")
                && !vm.getDynamicAddresses().contains("."));
  }

  /** The numbers and addresses in use are those that follow from the rows. */
  private static void assertSameAllocations(Snapshot snapshot) throws IOException {
    var loaded = TestRows.reloaded(snapshot);
    loaded.pools.forEach(
        (name, pool) -> assertEquals(pool.used(), snapshot.pools.get(name).used(), name));
    for (var network : snapshot.rows(LogicalSwitch.class).keySet()) {
      for (int i = 0; i < 32; i++) {
        var address = Address.ipv4((10L << 24) + i);
        assertEquals(
            loaded.addresses.users(network, address), snapshot.addresses.users(network, address));
      }
    }
  }

  private boolean change() {
    var operations = Stream.generate(this::operation).limit(1 + random.nextInt(2)).toList();
    return !rows.apply(Edit.transaction(operations)).changes().isEmpty();
  }

  private String name(String prefix, int count) {
    return prefix + random.nextInt(count);
  }

  private Operation operation() {
    return switch (random.nextInt(16)) {
      case 0, 1, 2 -> network();
      case 3, 4, 5, 6, 7 -> port();
      case 8 -> Edit.put(PortGroup.newBuilder().setName(name("g", 2)).build());
      case 9 -> Edit.put(LogicalRouter.newBuilder().setName("r").build());
      case 10 ->
          Edit.put(
              LogicalRouterPort.newBuilder()
                  .setName(name("q", 2))
                  .setLogicalRouter("r")
                  .setMac(name("0e:00:00:00:00:0", 2))
                  .build());
      case 11 ->
          Edit.put(
              Acl.newBuilder()
                  .addSwitches(name("s", 3))
                  .setDirection("to-lport")
                  .setMatch("ip")
                  .setAction("drop")
                  .build());
      default -> deletion();
    };
  }

  private Operation deletion() {
    List<Class<? extends Message>> kinds =
        List.of(
            LogicalSwitch.class,
            PortGroup.class,
            LogicalRouter.class,
            Acl.class,
            LogicalSwitchPort.class,
            LogicalSwitchPort.class,
            LogicalSwitchPort.class);
    var kind = kinds.get(random.nextInt(kinds.size()));
    var uuids = rows.snapshot.rows(kind).keySet().stream().sorted().toList();
    return uuids.isEmpty() ? network() : Edit.delete(kind, uuids.get(random.nextInt(uuids.size())));
  }

  private Operation network() {
    var row = LogicalSwitch.newBuilder().setName(name("s", 3));
    switch (random.nextInt(4)) {
      case 0 ->
          row.putOtherConfig("subnet_pool", "10.0.0.0/28").putOtherConfig("subnet_length", "29");
      case 1 -> row.putOtherConfig("requested-tnl-key", "" + (1 + random.nextInt(4)));
      default -> row.putOtherConfig("subnet", "10.0.0." + 16 * random.nextInt(2) + "/29");
    }
    return Edit.put(row.build());
  }

  private Operation port() {
    var row = LogicalSwitchPort.newBuilder().setName(name("p", 8)).setLogicalSwitch(name("s", 3));
    switch (random.nextInt(8)) {
      case 0 ->
          row.addAddresses(name("02:00:00:00:00:0", 4) + " 10.0.0." + (2 + random.nextInt(4)));
      case 1 ->
          row.setType("router").addAddresses("router").putOptions("router-port", name("q", 2));
      default -> row.addAddresses("dynamic");
    }
    switch (random.nextInt(8)) {
      case 0 -> row.putOptions("requested-tnl-key", "" + (1 + random.nextInt(4)));
      case 1 -> row.setParentName("vm").setTagRequest(0);
      case 2 -> row.addPortGroups(name("g", 2));
      default -> row.setEnabled(random.nextBoolean());
    }
    return Edit.put(row.build());
  }
}
