package io.heddle.model.allocation;

import io.heddle.model.allocation.SubnetPool.Family;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowIdentity;
import io.heddle.v1.LogicalSwitch;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;

/**
 * Gives switches subnets of the pools in their other_config, as a part of settling a draft. A
 * switch keeps its subnet while it is a block of its pool. It can also request one by writing it.
 * All others get the lowest block that overlaps no subnet of another switch, or wait for one. The
 * blocks in use follow from the rows alone.
 */
public final class SubnetAllocation {
  private final PendingTransaction draft;
  private final UsedAddresses before;

  /** Switches of the draft, and those that wait for a block, with their other_config. */
  private final Map<RowIdentity, Map<String, String>> configs = new LinkedHashMap<>();

  private record Request(RowIdentity place, SubnetPool pool) {}

  public SubnetAllocation(PendingTransaction draft, UsedAddresses before) {
    this.draft = draft;
    this.before = before;
  }

  public void settle() {
    boolean asked = false;
    Optional<RowIdentity> released = Optional.empty();
    for (var place : draft.places()) {
      if (place.kind().equals(UsedAddresses.SWITCHES)) {
        var now = config(draft.row(place));
        if (draft.row(place).isPresent()) {
          configs.put(place, now);
          asked |= SubnetPool.isNamed(now);
        }
        if (returns(config(draft.old(place)), now)) {
          released = Optional.of(place);
        }
      }
    }
    boolean served = released.isPresent() && addWaiting();
    if (!asked && !served) {
      return;
    }
    var requests = new ArrayList<Request>();
    configs.forEach(
        (place, config) ->
            SubnetPool.of(config, (key, why) -> report(place, key, why))
                .forEach(pool -> requests.add(new Request(place, pool))));
    for (var family : Family.values()) {
      settle(family, requests.stream().filter(r -> r.pool.family() == family).toList());
    }
    for (var entry : configs.entrySet()) {
      write(entry.getKey(), entry.getValue(), released);
    }
  }

  static Map<String, String> config(Optional<Row> row) {
    return row.map(r -> r.as(LogicalSwitch.class).getOtherConfigMap()).orElse(Map.of());
  }

  private static boolean returns(Map<String, String> old, Map<String, String> now) {
    for (var family : Family.values()) {
      if (old.containsKey(family.key) && !old.get(family.key).equals(now.get(family.key))) {
        return true;
      }
    }
    return false;
  }

  /** Adds the switches outside of the draft that lack a block, the oldest first. */
  private boolean addWaiting() {
    var waiting =
        draft.validOld(UsedAddresses.SWITCHES).stream()
            .filter(row -> !draft.touches(row.kind(), row.uuid()))
            .filter(row -> lacks(config(Optional.of(row))))
            .sorted(ChangedPlans.OLDEST_FIRST)
            .toList();
    waiting.forEach(
        row -> configs.put(new RowIdentity(row.kind(), row.uuid()), config(Optional.of(row))));
    return !waiting.isEmpty();
  }

  /** Quick check without parsing, because all switches with a pool need it. */
  private static boolean lacks(Map<String, String> config) {
    var pool = config.getOrDefault(SubnetPool.POOL, "");
    return (pool.contains(".") && !config.containsKey(Family.IPV4.key))
        || (pool.contains(":") && !config.containsKey(Family.IPV6.key));
  }

  /** Reports an invalid value that the draft writes. */
  private void report(RowIdentity place, String key, String why) {
    var old = config(draft.old(place));
    if (!Objects.equals(old.get(SubnetPool.POOL), configs.get(place).get(SubnetPool.POOL))
        || !Objects.equals(old.get(SubnetPool.LENGTH), configs.get(place).get(SubnetPool.LENGTH))) {
      draft.fault(draft.row(place).orElseThrow(), "other_config[" + key + "]", why);
    }
  }

  private void settle(Family family, List<Request> requests) {
    if (requests.isEmpty()) {
      return;
    }
    var blocks = new NumberRanges();
    var all = new NumberRanges();
    others(family, requests, blocks, all);
    var left = new ArrayList<Request>();
    for (var request : requests) {
      if (!old(request).equals(wanted(request)) || !take(request, old(request), blocks, all)) {
        left.add(request);
      }
    }
    left.removeIf(request -> take(request, wanted(request), blocks, all));
    left.removeIf(request -> take(request, old(request), blocks, all));
    for (var request : left) {
      if (!take(request, all.free(request.pool), blocks, all)) {
        set(request, Optional.empty());
      }
    }
  }

  /**
   * Collects the subnets of switches without a request.
   *
   * @param blocks those from pools, which no other switch can get
   * @param all also those that clients chose; only a switch that requests one of them gets it
   */
  private void others(
      Family family, List<Request> requests, NumberRanges blocks, NumberRanges all) {
    var asking = requests.stream().map(Request::place).collect(Collectors.toSet());
    for (var row : draft.validOld(UsedAddresses.SWITCHES)) {
      var place = new RowIdentity(row.kind(), row.uuid());
      if (!configs.containsKey(place) && !draft.touches(row.kind(), row.uuid())) {
        add(family, config(Optional.of(row)), before.plan(row.uuid()), blocks, all);
      }
    }
    for (var entry : configs.entrySet()) {
      if (!asking.contains(entry.getKey())) {
        var plan = draft.row(entry.getKey()).flatMap(before::plan);
        add(family, entry.getValue(), plan, blocks, all);
      }
    }
  }

  private static void add(
      Family family,
      Map<String, String> config,
      Optional<AddressPlan> plan,
      NumberRanges blocks,
      NumberRanges all) {
    for (var taken : SubnetPool.isNamed(config) ? List.of(blocks, all) : List.of(all)) {
      if (family == Family.IPV6) {
        plan.stream().flatMapToLong(p -> p.ipv6Prefix().stream()).forEach(n -> taken.add(n, n));
      } else {
        plan.flatMap(AddressPlan::subnet).ifPresent(s -> taken.add(s.network(), s.broadcast()));
      }
    }
  }

  /**
   * Returns the block that the switch had before the draft, or before the commit that it undoes.
   */
  private OptionalLong old(Request request) {
    var place = request.place;
    var old = config(draft.restores(place) ? draft.row(place) : draft.old(place));
    return SubnetPool.isNamed(old) ? request.pool.block(old) : OptionalLong.empty();
  }

  /** Returns the block in the switch's row; the old one if the row contains none. */
  private OptionalLong wanted(Request request) {
    var written = request.pool.block(configs.get(request.place));
    return written.isPresent() ? written : old(request);
  }

  private boolean take(Request request, OptionalLong block, NumberRanges blocks, NumberRanges all) {
    if (block.isEmpty()) {
      return false;
    }
    long first = block.getAsLong();
    long last = first + request.pool.size() - 1;
    if (blocks.overlaps(first, last)) {
      return false;
    }
    blocks.add(first, last);
    all.add(first, last);
    set(request, Optional.of(request.pool.text(first)));
    return true;
  }

  private void set(Request request, Optional<String> block) {
    var config = new LinkedHashMap<>(configs.get(request.place));
    var key = request.pool.family().key;
    block.ifPresentOrElse(text -> config.put(key, text), () -> config.remove(key));
    configs.put(request.place, config);
  }

  private void write(
      RowIdentity place, Map<String, String> config, Optional<RowIdentity> released) {
    var row = draft.row(place).orElseThrow();
    if (!config.equals(config(Optional.of(row)))) {
      released.ifPresent(cause -> draft.touch(place, cause));
      var value = row.as(LogicalSwitch.class).toBuilder().clearOtherConfig();
      draft.write(place.kind(), place.uuid(), value.putAllOtherConfig(config).build());
    }
  }
}
