package io.heddle.analysis.reach.network;

import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.network.Rewrites.Origin;
import io.heddle.analysis.reach.network.Rewrites.Rewrite;
import io.heddle.analysis.reach.network.Walk.Mode;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.framework.topology.Endpoint;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** Follows packets through translations. */
final class RewriteWalk {
  private final Walk walk;
  private final Rewrites table;
  private final PacketSet scope;
  private final BiFunction<PacketSet, Origin, Passage> next;

  /** The translations that take packets of the scope. */
  private final List<Rewrite> used;

  /** What follows, for all translated packets at once. */
  private final Map<Origin, Passage> translated = new EnumMap<>(Origin.class);

  private RewriteWalk(
      Walk walk, Rewrites table, PacketSet scope, BiFunction<PacketSet, Origin, Passage> next) {
    this.walk = walk;
    this.table = table;
    this.scope = scope;
    this.next = next;
    this.used =
        table.may().entrySet().stream()
            .filter(one -> scope.overlaps(one.getValue()))
            .map(Map.Entry::getKey)
            .toList();
  }

  /**
   * @param next continues with the packets as they are afterwards
   */
  static Passage through(
      Walk walk, Rewrites table, PacketSet scope, BiFunction<PacketSet, Origin, Passage> next) {
    return scope.overlaps(table.selected())
        ? new RewriteWalk(walk, table, scope, next).passage()
        : next.apply(scope, Origin.NOTHING);
  }

  /** A packet with several outcomes is certain to get on only if it does after each of them. */
  private Passage passage() {
    var ways = new ArrayList<Passage>();
    var failing = new ArrayList<PacketSet>();
    BiConsumer<PacketSet, Passage> outcome =
        (packets, way) -> {
          ways.add(way.and(Estimate.exactly(packets)));
          failing.add(table.ambiguous().and(packets).minus(way.sure()));
        };
    var untouched = scope.and(table.untouched());
    if (!untouched.isEmpty()) {
      outcome.accept(table.untouched(), next.apply(untouched, Origin.NOTHING));
    }
    used.forEach(rewrite -> outcome.accept(table.may().get(rewrite), rewritten(rewrite)));
    if (walk.mode != Mode.CONVERSATION && table.field() == HeaderField.DESTINATION) {
      failing.add(contested(used));
    }
    var all = walk.any(ways, scope);
    var sure = all.sure().minus(walk.space.union(failing));
    return scope.overlaps(all.sure().minus(sure))
        ? walk.noted(
            all.withSure(sure), Role.DOUBTS, used.get(0).row(), "may or may not translate it")
        : all.withSure(sure);
  }

  /**
   * The packets that several translations may give different targets. Even if all of them arrive,
   * no receiver can be named.
   */
  private PacketSet contested(List<Rewrite> rewrites) {
    if (table.ambiguous().isEmpty()) {
      return walk.space.none();
    }
    var byTargets = new LinkedHashMap<List<?>, PacketSet>();
    for (var rewrite : rewrites) {
      byTargets.merge(
          rewrite.targets().stream().map(Endpoint::ip).toList(),
          table.may().get(rewrite),
          PacketSet::or);
    }
    return FirstMatch.overlapOf(List.copyOf(byTargets.values()), walk.space);
  }

  /**
   * Hosts choose among several targets by a hash, and traces take the first one. So only a packet
   * that fails or arrives with the first one can be an example.
   */
  private Passage rewritten(Rewrite rewrite) {
    if (rewrite.targets().isEmpty()) {
      return walk.noted(walk.nothing(), Role.DROPS, rewrite.row(), "drops it");
    }
    var each = rewrite.targets().stream().map(target -> to(rewrite, target)).toList();
    var any = walk.any(each, scope);
    Passage result;
    if (!rewrite.exact()) {
      result = any.withSure(walk.space.none());
    } else if (walk.mode == Mode.CONVERSATION) {
      result =
          each.get(0)
              .withSure(each.stream().map(Passage::sure).reduce(PacketSet::and).orElseThrow());
    } else {
      var first = each.get(0);
      var shown = walk.explains && scope.overlaps(first.sure()) ? first : any;
      result = new Passage(first.sure(), any.onPath(), any.astray(), shown.trail());
    }
    return walk.explains
            && scope.overlaps(any.sure())
            && !scope.overlaps(result.sure())
            && scope.overlaps(result.possible())
        ? walk.noted(result, Role.DOUBTS, rewrite.row(), "may choose any of its targets")
        : walk.noted(result, Role.CARRIES, rewrite.row(), "translates it");
  }

  /** The packets that get on if they are translated to one target. */
  private Passage to(Rewrite rewrite, Endpoint target) {
    var field = table.field();
    var space = walk.space;
    var rest =
        walk.explains
            ? next.apply(image(target), rewrite.origin())
            : translated.computeIfAbsent(rewrite.origin(), origin -> next.apply(images(), origin));
    if (field == HeaderField.SOURCE) {
      // The source gets another port if its own is taken.
      var address = space.address(field, target.ip());
      return rest.map(
          sure -> sure.after(field, address).withEach(HeaderField.SOURCE_PORT),
          others -> others.after(field, address).withSome(HeaderField.SOURCE_PORT));
    }
    if (!walk.explains
        && !rest.onPath().has(field, target.ip())
        && !rest.astray().has(field, target.ip())) {
      return unlessItself(walk.nothing(), rewrite, target);
    }
    var address = space.address(field, target.ip());
    UnaryOperator<PacketSet> before =
        packets -> {
          var addressed = packets.after(field, address);
          var port = HeaderField.DESTINATION_PORT;
          if (rewrite.anyPort()) {
            return addressed.withSome(port);
          }
          return target.port() == 0
              ? addressed
              : addressed.after(port, space.number(port, target.port()));
        };
    return unlessItself(rest.map(before, before), rewrite, target);
  }

  /**
   * A back end reaches itself in a way of its own. That matters only where all packets must arrive.
   */
  private Passage unlessItself(Passage way, Rewrite rewrite, Endpoint target) {
    boolean conversation = walk.mode == Mode.CONVERSATION;
    if (rewrite.origin() != Origin.SERVICE || (!conversation && way.sure().isEmpty())) {
      return way;
    }
    var itself = walk.space.address(HeaderField.SOURCE, target.ip());
    var astray = conversation ? way.astray().or(itself) : way.astray();
    var result = new Passage(way.sure().minus(itself), way.onPath(), astray, way.trail());
    return walk.explains && scope.overlaps(itself)
        ? walk.noted(result, Role.DOUBTS, rewrite.row(), "may send it back to its sender")
        : result;
  }

  /** A single packet after its translation. */
  private PacketSet image(Endpoint target) {
    var space = walk.space;
    var packet = scope.withSome(table.field()).and(space.address(table.field(), target.ip()));
    var port = HeaderField.DESTINATION_PORT;
    return target.port() == 0
        ? packet
        : packet.withSome(port).and(space.number(port, target.port()));
  }

  /**
   * At least all packets after their translation. The destinations of unused translations could
   * lead back here, and the walk would follow a loop that no packet takes.
   */
  private PacketSet images() {
    if (table.field() == HeaderField.SOURCE) {
      return scope.only(HeaderField.DESTINATION).and(table.targets());
    }
    return used.size() == table.may().size()
        ? table.targets()
        : walk.space.addresses(
            table.field(),
            used.stream()
                .flatMap(rewrite -> rewrite.targets().stream())
                .map(Endpoint::ip)
                .toList());
  }
}
