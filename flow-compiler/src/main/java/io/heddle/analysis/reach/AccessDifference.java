package io.heddle.analysis.reach;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.common.collect.Streams;
import io.heddle.analysis.reach.network.AccessModel;
import io.heddle.analysis.reach.network.Crossing;
import io.heddle.analysis.reach.network.Direction;
import io.heddle.analysis.reach.network.EndDecisions;
import io.heddle.analysis.reach.network.Lookalikes;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.network.Party;
import io.heddle.analysis.reach.network.PortClass;
import io.heddle.analysis.reach.network.Rewrites;
import io.heddle.analysis.reach.network.SenderWalk;
import io.heddle.analysis.reach.network.SenderWalk.Departures;
import io.heddle.analysis.reach.network.SwitchModel;
import io.heddle.analysis.reach.network.SwitchWalk.WaysOf;
import io.heddle.analysis.reach.network.Walk;
import io.heddle.analysis.reach.network.Walk.Mode;
import io.heddle.analysis.reach.sets.AnalysisLimits;
import io.heddle.analysis.reach.sets.Estimate;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Reads;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.AccessChange;
import io.heddle.v1.AccessReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.IntConsumer;
import java.util.stream.Stream;

/**
 * Finds the access that a change opens and closes. It compares only the pairs of parties between
 * which something on the way has changed. One model serves both snapshots, so each step is done for
 * one of them and then for the other.
 */
final class AccessDifference {
  private static final Mode MODE = Mode.USUAL_WAY;

  /** The profile, the ends and the ways of both snapshots, and then the pairs that differ. */
  private static final int STAGES = 7;

  /** The first ephemeral port of Linux; those of other systems are higher. */
  private static final int FIRST_CLIENT_PORT = 32_768;

  /** Two parties. */
  record Ends(Party from, Party to) {}

  /**
   * What one snapshot does at the senders.
   *
   * @param sent for each changed sender, the packets that it passes to each way
   * @param ends the decisions at the ports of these senders
   * @param looks how the other senders look to the targets
   */
  private record Sending(
      Map<Party, Map<Object, PacketSet>> sent,
      Map<Party, EndDecisions> ends,
      Map<Ends, Object> looks) {}

  /** The way from a switch to a target. */
  private record Way(UUID from, Party target) {}

  private final AccessModel model;
  private final Snapshot before;
  private final Snapshot after;
  private final PlanStages stages;
  private final List<Rewrites> translations = new ArrayList<>();
  private SenderClasses classes;
  private boolean truncated;

  private AccessDifference(
      AccessModel model, Snapshot before, Snapshot after, IntConsumer percent) {
    this.stages = new PlanStages(STAGES, percent);
    this.model = model;
    this.before = before;
    this.after = after;
  }

  static AccessReport between(AccessModel model, Snapshot before, Snapshot after) {
    return between(model, before, after, percent -> {});
  }

  /**
   * @param percent gets the progress
   */
  static AccessReport between(
      AccessModel model, Snapshot before, Snapshot after, IntConsumer percent) {
    return new AccessDifference(model, before, after, percent).report();
  }

  private Profile profile(Snapshot at) {
    var parts = Profile.parts(at);
    stages.begin(parts.size());
    return model.read(
        at,
        network -> {
          parts.forEach(part -> stages.count(network.ask(part)));
          return network.ask(new Profile.Of());
        });
  }

  private AccessReport report() {
    var was = profile(before);
    var is = profile(after);
    var space = is.outsideSources().space();
    var scope = new ChangeScope(was, is, space);
    translations.addAll(scope.translations());
    var targets =
        limited(scope.targets, AnalysisLimits.COMPARISONS / Math.max(1, is.switches().size()));
    var senders = limited(scope.senders, AnalysisLimits.COMPARISONS);
    var others = Sets.difference(scope.parties(), scope.senders);
    var later = model.read(after, network -> sending(senders, others, targets, network));
    var earlier = model.read(before, network -> sending(senders, others, targets, network));
    var footprint = new Footprint(was, is, scope, earlier.ends(), later.ends());
    classes = new SenderClasses(earlier.looks(), later.looks(), footprint::marksClient);
    var differing = reaching(was, is, scope, targets);
    for (var from : senders) {
      var packets = ChangeScope.difference(earlier.sent().get(from), later.sent().get(from), space);
      scope.receivers(packets).forEach(to -> differing.add(new Ends(from, to)));
    }
    // Replies take the way of the first packets of the opposite pair.
    var answered =
        limited(
            Stream.concat(
                footprint.pairs(true),
                differing.stream()
                    .filter(any -> scope.rerouted)
                    .flatMap(classes::all)
                    .flatMap(ends -> Stream.of(ends, new Ends(ends.to(), ends.from())))
                    .filter(ends -> scope.stays(ends.from()) && scope.stays(ends.to()))));
    var pairs =
        limited(
            Streams.concat(differing.stream(), answered.stream(), footprint.pairs(false))
                .map(classes::first));
    stages.begin(2L * pairs.size());
    var now = access(after, pairs, MODE, scope);
    var old = access(before, pairs, MODE, scope);
    var first =
        Maps.toMap(
            pairs, ends -> changes(old.get(ends), now.get(ends), footprint.between(ends, false)));
    var changes = new ArrayList<AccessChange>();
    describe(first, MODE, changes);

    // Replies are compared for the packets that may arrive both times, and have no sentence yet.
    var kept = new LinkedHashMap<Ends, Estimate>();
    var unchanged =
        Maps.toMap(
            pairs, ends -> old.get(ends).and(now.get(ends)).and(first.get(ends).unclear().not()));
    for (var ends : answered) {
      var both = unchanged.get(classes.first(ends));
      if (both != null && !both.possible().isEmpty()) {
        kept.put(ends, both);
      }
    }
    var talking = limited(kept.keySet(), AnalysisLimits.REPLY_COMPARISONS);
    var oldReplies = access(before, talking, Mode.CONVERSATION, scope);
    var newReplies = access(after, talking, Mode.CONVERSATION, scope);
    var replies =
        Maps.toMap(
            talking,
            ends ->
                changes(
                    oldReplies.get(ends).and(kept.get(ends)),
                    newReplies.get(ends).and(kept.get(ends)),
                    footprint.between(ends, true)));
    describe(replies, Mode.CONVERSATION, changes);
    return AccessReport.newBuilder()
        .addAllChanges(limited(changes, AnalysisLimits.CHANGES))
        .setTruncated(truncated)
        .build();
  }

  private Map<Ends, Estimate> access(
      Snapshot at, Collection<Ends> pairs, Mode mode, ChangeScope scope) {
    return pairs.isEmpty()
        ? Map.of()
        : model.read(
            at,
            network -> Maps.toMap(pairs, ends -> stages.count(access(ends, mode, scope, network))));
  }

  /**
   * @param unclear the other packets whose fate may change
   * @param doubted those of them whose fate is not certain after the change
   */
  private record Changed(PacketSet gained, PacketSet lost, PacketSet unclear, PacketSet doubted) {}

  /**
   * @param marked the packets that may change although their fate is not decided either time
   */
  private static Changed changes(Estimate one, Estimate other, PacketSet marked) {
    var gained = other.sure().minus(one.possible());
    var lost = one.sure().minus(other.possible());
    var unclear =
        one.sure()
            .xor(other.sure())
            .or(one.possible().xor(other.possible()))
            .or(other.possible().minus(other.sure()).and(marked))
            .minus(gained)
            .minus(lost);
    return new Changed(gained, lost, unclear, unclear.and(other.possible().minus(other.sure())));
  }

  /** Each sentence is made in the snapshot that has the access, or the doubt. */
  private void describe(Map<Ends, Changed> all, Mode mode, List<AccessChange> changes) {
    describe(
        AccessChange.Type.GAINED, mode, after, Maps.transformValues(all, Changed::gained), changes);
    describe(
        AccessChange.Type.LOST, mode, before, Maps.transformValues(all, Changed::lost), changes);
    var type = AccessChange.Type.NOT_DECIDED;
    if (mode == MODE) {
      describe(type, mode, after, Maps.transformValues(all, Changed::unclear), changes);
    } else {
      describe(type, mode, after, Maps.transformValues(all, Changed::doubted), changes);
      describe(
          type,
          mode,
          before,
          Maps.transformValues(all, one -> one.unclear().minus(one.doubted())),
          changes);
    }
  }

  private void describe(
      AccessChange.Type type,
      Mode mode,
      Snapshot at,
      Map<Ends, PacketSet> all,
      List<AccessChange> changes) {
    var changed = new LinkedHashMap<>(Maps.filterValues(all, packets -> !packets.isEmpty()));
    if (!changed.isEmpty()) {
      var sentences =
          model.read(
              at,
              network ->
                  Sentences.of(
                      type,
                      mode,
                      changed,
                      ends -> senders(ends, mode),
                      translations,
                      at == before ? after : before,
                      network));
      changes.addAll(sentences.getChangesList());
      truncated |= sentences.getTruncated();
    }
  }

  /** Replies are compared for each sender by itself. */
  private List<Party> senders(Ends ends, Mode mode) {
    return mode == MODE ? classes.senders(ends) : List.of(ends.from());
  }

  private List<Ends> limited(Stream<Ends> pairs) {
    int most = AnalysisLimits.COMPARISONS;
    return limited(pairs.distinct().limit(most + 1).toList(), most);
  }

  private <T> List<T> limited(Collection<T> all, int most) {
    truncated |= all.size() > most;
    return all.stream().limit(most).toList();
  }

  private Sending sending(
      List<Party> changed, Set<Party> others, List<Party> targets, Reads network) {
    stages.begin(changed.size() + (long) targets.size() * others.size());
    var looks = new LinkedHashMap<Ends, Object>();
    for (var target : targets) {
      var tenants = new Lookalikes(target, network);
      for (var from : others) {
        stages.count(tenants.look(from)).ifPresent(look -> looks.put(new Ends(from, target), look));
      }
    }
    return new Sending(
        Maps.toMap(changed, party -> stages.count(sent(party, network))),
        Maps.toMap(changed, party -> EndDecisions.of(party, network)),
        looks);
  }

  private static Map<Object, PacketSet> sent(Party party, Reads network) {
    var sets = new HashMap<Object, PacketSet>();
    BiConsumer<Object, Estimate> add =
        (key, packets) -> {
          sets.merge(List.of(key, true), packets.sure(), PacketSet::or);
          sets.merge(List.of(key, false), packets.possible(), PacketSet::or);
        };
    for (var in : party.switches(network)) {
      var crossing = new Crossing(in, network);
      var model = network.ask(new SwitchModel.Of(in));
      for (var departure : network.ask(new Departures(party, in, MODE, false))) {
        var from = departure.sample();
        var passing = departure.packets().passing();
        var late = crossing.balanced(from).passing();
        // Later ACLs see the back end, so a change of them matters to a service with that back end.
        var onward = model.balances() ? late : passing.and(late);
        add.accept(
            List.of(SenderWalk.seen(from, MODE, network), model.patches(), model.shared()),
            passing);
        add.accept(in, onward);
        model
            .links()
            .forEach(
                link ->
                    add.accept(link, onward.and(crossing.leaving(from, link.port()).passing())));
        var services = network.ask(model.services());
        add.accept(
            List.of(in, "untracked"),
            crossing.untracked(from, Direction.REQUEST).and(services.selected()));
        services.may().forEach((rewrite, packets) -> sets.put(List.of(in, rewrite), packets));
      }
    }
    return sets;
  }

  private static Map<Object, PacketSet> ways(Set<PortClass> senders, Party target, Reads network) {
    var sets = new HashMap<Object, PacketSet>();
    for (var from : senders) {
      var ways = network.ask(new WaysOf(from, target, target, MODE));
      var all =
          List.of(
              ways.direct().sure(),
              ways.direct().possible(),
              ways.balanced().sure(),
              ways.balanced().possible());
      for (int i = 0; i < all.size(); i++) {
        if (!all.get(i).isEmpty()) {
          sets.put(List.of(from, i), all.get(i));
        }
      }
    }
    return sets;
  }

  /** Finds the pairs for which the change alters the path behind the sender's ACLs. */
  private Set<Ends> reaching(Profile was, Profile is, ChangeScope scope, List<Party> targets) {
    var ways = new ArrayList<Way>();
    for (var target : targets) {
      for (var in : new TreeSet<>(Sets.union(was.switches().keySet(), is.switches().keySet()))) {
        if (!scope.partiesIn(in).allMatch(from -> classes.has(new Ends(from, target)))) {
          ways.add(new Way(in, target));
        }
      }
    }
    var earlier = ways(before, was, ways);
    var later = ways(after, is, ways);
    var pairs = new LinkedHashSet<Ends>();
    for (var way : ways) {
      var packets =
          ChangeScope.difference(earlier.get(way), later.get(way), is.outsideSources().space());
      scope.senders(way.from(), packets).forEach(from -> pairs.add(new Ends(from, way.target())));
    }
    pairs.addAll(classes.changed());
    return pairs;
  }

  private Map<Way, Map<Object, PacketSet>> ways(Snapshot at, Profile profile, List<Way> ways) {
    stages.begin(ways.size());
    return model.read(
        at,
        network ->
            Maps.toMap(
                ways,
                way -> {
                  var in = profile.switches().get(way.from());
                  var senders = in == null ? Set.<PortClass>of() : in.senders();
                  return stages.count(ways(senders, way.target(), network));
                }));
  }

  private Estimate access(Ends ends, Mode mode, ChangeScope scope, Reads network) {
    var walk = Walk.ofAll(ends.to(), mode, network);
    var parts = new ArrayList<Estimate>();
    for (var in : ends.from().switches(network)) {
      for (var departure : network.ask(new Departures(ends.from(), in, mode, false))) {
        parts.add(SenderWalk.of(departure, walk).estimate());
      }
    }
    var all = Estimate.union(parts, walk.space);
    var senders = senders(ends, mode);
    if (senders.size() > 1 && !all.possible().isEmpty()) {
      var sources = senders.stream().map(from -> Lookalikes.sources(from, network)).toList();
      var field = HeaderField.SOURCE;
      all =
          new Estimate(all.sure().withSome(field), all.possible().withSome(field))
              .and(walk.space.union(sources));
    }
    var packets = Packets.of(network);
    return all.possible().isEmpty()
        ? all
        : all.and(mode == MODE ? packets.ordinary : ofClients(packets))
            .and(scope.compared(ends.from(), ends.to()));
  }

  /** Otherwise each rule for a service would also concern the replies to clients with its port. */
  private static PacketSet ofClients(Packets packets) {
    return packets.conversations.and(
        packets.from(FIRST_CLIENT_PORT, Packets.LAST_PORT).or(packets.pings));
  }
}
