package io.heddle.northbound.bgp;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.heddle.model.bgp.Announcement;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.bgp.BgpLimits;
import io.heddle.model.bgp.Destination;
import io.heddle.model.bgp.EvpnCommunities;
import io.heddle.model.bgp.EvpnLimits;
import io.heddle.model.bgp.EvpnNlri;
import io.heddle.model.cluster.Membership;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.BatchWriter;
import io.heddle.model.store.BatchWriter.Batches;
import io.heddle.model.store.Chore;
import io.heddle.model.store.Edit;
import io.heddle.model.store.Store;
import io.heddle.runtime.Loop;
import io.heddle.runtime.Scheduler;
import io.heddle.v1.AnnouncedMac;
import io.heddle.v1.BgpPeer;
import io.heddle.v1.Operation;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * On the leader, stores the host and sequence number of each MAC address that EVPN announces. The
 * compiler derives the number of the next move from that row, so all members announce the same one.
 */
final class AnnouncedMacs implements AutoCloseable {

  private record Mac(int vni, String address) {
    static Mac of(AnnouncedMac row) {
      return new Mac(row.getVni(), row.getMac());
    }

    UUID uuid() {
      return UUID.nameUUIDFromBytes(
          ("announced " + vni + " " + address).getBytes(StandardCharsets.UTF_8));
    }
  }

  private final Store store;
  private final Membership membership;
  private final Announcements announcements;
  private final Scheduler scheduler;
  private final Loop thread;
  private final BatchWriter<Mac> writer;
  private final Membership.Subscription views;
  private final Chore reviews;

  // Only for the thread.
  private final Map<Destination, AnnouncedMac> routes = new HashMap<>();

  /** The rows that the routes of each address ask for. */
  private final Map<Mac, Multiset<AnnouncedMac>> places = new HashMap<>();

  /** The addresses with a row and no route, each with the time at which that was noticed. */
  private Map<Mac, Long> absent = new HashMap<>();

  AnnouncedMacs(Store store, Membership membership, Speaker speaker, Loop thread) {
    this.store = store;
    this.membership = membership;
    this.announcements = speaker.announcements();
    this.scheduler = speaker.scheduler();
    this.thread = thread;
    var batches = new Batches<Mac>(BgpLimits.ROUTES_AT_ONCE, BgpLimits.WRITE_PAUSE);
    this.writer = new BatchWriter<>("announced MAC addresses", store, scheduler, thread, batches);
    speaker.onAnnounced(this::changed);
    this.views = membership.subscribe(view -> thread.execute(this::review));
    changed(announcements.destinations());
    this.reviews =
        new Chore(
            store,
            scheduler,
            thread,
            EvpnLimits.SEQUENCE_MEMORY.dividedBy(60),
            Chore.whileAny(BgpPeer.class).or(Chore.whileAny(AnnouncedMac.class)),
            this::review);
  }

  @Override
  public void close() {
    reviews.close();
    views.close();
  }

  private void changed(Set<Destination> destinations) {
    var machines =
        destinations.stream().filter(to -> to.key() instanceof EvpnNlri.Machine).toList();
    if (!machines.isEmpty()) {
      thread.execute(() -> machines.forEach(this::follow));
    }
  }

  private void follow(Destination destination) {
    var now = announcements.of(destination).stream().findFirst().map(AnnouncedMacs::row);
    Optional.ofNullable(routes.remove(destination)).ifPresent(row -> count(row, -1));
    now.ifPresent(
        row -> {
          routes.put(destination, row);
          count(row, 1);
        });
  }

  private void count(AnnouncedMac row, int change) {
    var rows = places.computeIfAbsent(Mac.of(row), mac -> HashMultiset.create(1));
    rows.setCount(row, rows.count(row) + change);
    if (rows.isEmpty()) {
      places.remove(Mac.of(row));
    }
    check(Mac.of(row));
    absent.remove(Mac.of(row));
  }

  private static AnnouncedMac row(Announcement route) {
    var machine = (EvpnNlri.Machine) route.nlri();
    return AnnouncedMac.newBuilder()
        .setVni(machine.vni())
        .setMac(machine.mac().toString())
        .setVtep(route.attributes().nextHop().toString())
        .setSequence((int) EvpnCommunities.sequence(route.attributes()))
        .build();
  }

  /**
   * Compares all rows, which a former leader, an upgrade or a restored backup may have left behind.
   */
  private void review() {
    long now = scheduler.nanos();
    var before = absent;
    absent =
        store.snapshot().rows(AnnouncedMac.class).values().stream()
            .map(row -> Mac.of(row.as(AnnouncedMac.class)))
            .filter(mac -> !places.containsKey(mac))
            .collect(
                Collectors.toMap(
                    mac -> mac, mac -> before.getOrDefault(mac, now), Math::min, HashMap::new));
    places.keySet().forEach(this::check);
    absent.keySet().forEach(this::check);
  }

  private void check(Mac mac) {
    writer.put(mac, snapshot -> edit(mac, snapshot));
  }

  private Optional<Operation> edit(Mac mac, Snapshot snapshot) {
    if (!membership.view().leads()) {
      return Optional.empty();
    }
    long now = scheduler.nanos();
    if (now - absent.getOrDefault(mac, now) >= EvpnLimits.SEQUENCE_MEMORY.toNanos()) {
      return Optional.of(Edit.delete(AnnouncedMac.class, mac.uuid()));
    }
    var stored = snapshot.get(AnnouncedMac.class, mac.uuid());
    // An address at several hosts is a distributed router's, which does not move.
    return Optional.ofNullable(places.get(mac))
        .map(Multiset::elementSet)
        .filter(rows -> rows.size() == 1)
        .map(rows -> rows.iterator().next())
        .filter(
            row ->
                stored
                    .filter(
                        old -> Integer.compareUnsigned(old.getSequence(), row.getSequence()) >= 0)
                    .isEmpty())
        .map(row -> Edit.put(mac.uuid(), row));
  }
}
