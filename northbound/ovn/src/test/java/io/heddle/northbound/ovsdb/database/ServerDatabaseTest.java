package io.heddle.northbound.ovsdb.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.SettableMembership;
import io.heddle.model.cluster.Membership.View;
import io.heddle.model.ovn.northbound.OvnSchema;
import io.heddle.model.relation.Atom;
import io.heddle.model.relation.Datum;
import io.heddle.model.relation.OvsdbRow;
import io.heddle.model.relation.RowChange.ColumnChange;
import io.heddle.northbound.ovsdb.settings.OvsdbLimits;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** {@code _Server} informs clients of a new leader at once. */
class ServerDatabaseTest {
  private static final TreeSet<String> ALL = new TreeSet<>(List.of("m1", "m2", "m3"));

  private final MemoryDatabase database = new MemoryDatabase(OvnSchema.database(), 10);
  private final SettableMembership membership = new SettableMembership(seen("m2", 1));
  private long now;
  private final ServerDatabase server =
      new ServerDatabase(List.of(database), membership, OvsdbLimits.DEFAULT, () -> now);

  private static View seen(String leader, long term) {
    return new View("m1", ALL, ALL, Optional.of(leader).filter(l -> !l.isEmpty()), term);
  }

  private static OvsdbRow row(Database.View view) {
    for (var row : view.tables().rows("Database")) {
      if (row.get("name").equals(Datum.of(Atom.of("OVN_Northbound")))) {
        return row;
      }
    }
    throw new AssertionError("no row of the database");
  }

  private static List<String> changed(Database.Commit commit) {
    return commit.changes().of(ServerSchema.TABLE).stream()
        .flatMap(change -> change.columns().stream().map(ColumnChange::column))
        .sorted()
        .toList();
  }

  private static View without(String... members) {
    var live = new TreeSet<>(ALL);
    live.removeAll(List.of(members));
    return new View("m1", ALL, live, Optional.empty(), 2);
  }

  private static Datum connected(Database.Commit commit) {
    return row(commit.after()).get("connected");
  }

  @Test
  void changesOfTheLeaderAreSentToMonitors() {
    var notifications = new AtomicInteger();
    try (var reader = server.follow();
        var listening = server.listen(commit -> notifications.incrementAndGet())) {
      membership.set(seen("m1", 2));
      var won = reader.next().orElseThrow();
      assertEquals(List.of("leader"), changed(won));
      assertEquals(Datum.of(Atom.of(true)), row(won.after()).get("leader"));
      membership.set(seen("m1", 3));
      assertEquals(1, notifications.get(), "that there is another term is nothing to a client");
      membership.set(seen("", 4));
      assertEquals(List.of("leader"), changed(reader.next().orElseThrow()));
    }
  }

  /**
   * Otherwise all clients that accept any member would reconnect to another, only to find the same
   * state.
   */
  @Test
  void clientsStayConnectedDuringAnElection() {
    try (var reader = server.follow()) {
      membership.set(without("m2"));
      now += ServerDatabase.LEADERLESS.toNanos() - 1;
      server.update();
      assertEquals(Optional.empty(), reader.next());
      membership.set(seen("m3", 3));
      now += ServerDatabase.LEADERLESS.toNanos();
      membership.set(seen("m3", 4));
      assertEquals(Optional.empty(), reader.next());
    }
  }

  @Test
  void memberWithoutLeaderOrMajorityIsNotConnected() {
    try (var reader = server.follow()) {
      membership.set(without("m2"));
      now += ServerDatabase.LEADERLESS.toNanos();
      server.update();
      assertEquals(Datum.of(Atom.of(false)), connected(reader.next().orElseThrow()));
      membership.set(seen("m3", 3));
      assertEquals(Datum.of(Atom.of(true)), connected(reader.next().orElseThrow()));
      membership.set(without("m2", "m3"));
      assertEquals(Datum.of(Atom.of(false)), connected(reader.next().orElseThrow()));
    }
  }

  @Test
  void singleMemberIsNotClustered() {
    assertEquals(Datum.of(Atom.of("clustered")), row(server.view()).get("model"));
    membership.set(View.alone("m1", 4));
    var alone = row(server.view());
    assertEquals(Datum.of(Atom.of("standalone")), alone.get("model"));
    assertEquals(Datum.of(Atom.of(true)), alone.get("leader"));
    for (var column : List.of("cid", "sid", "index")) {
      assertTrue(!alone.get(column).keys().iterator().hasNext(), column);
    }
  }
}
