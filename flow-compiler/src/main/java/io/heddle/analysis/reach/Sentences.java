package io.heddle.analysis.reach;

import com.google.common.base.Suppliers;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Multimaps;
import com.google.common.collect.Sets;
import io.heddle.analysis.reach.AccessDifference.Ends;
import io.heddle.analysis.reach.network.Cause.Role;
import io.heddle.analysis.reach.network.Packets;
import io.heddle.analysis.reach.network.Party;
import io.heddle.analysis.reach.network.Passage;
import io.heddle.analysis.reach.network.PortClass;
import io.heddle.analysis.reach.network.PortEnd;
import io.heddle.analysis.reach.network.Rewrites;
import io.heddle.analysis.reach.network.SenderWalk;
import io.heddle.analysis.reach.network.Walk;
import io.heddle.analysis.reach.network.Walk.Mode;
import io.heddle.analysis.reach.sets.AnalysisLimits;
import io.heddle.analysis.reach.sets.Header;
import io.heddle.analysis.reach.sets.HeaderField;
import io.heddle.analysis.reach.sets.PacketSet;
import io.heddle.engine.Reads;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.AccessChange;
import io.heddle.v1.AccessReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Puts changes of access into words, in the snapshot that has the access. */
final class Sentences {
  /** Number of translated addresses that are named for two parties. */
  static final int ADDRESSES = 10;

  /** The packets by which some ports reach others. */
  private record Access(
      Party target, Set<UUID> from, Set<UUID> to, String services, PacketSet packets) {}

  private record Column(String services, Set<UUID> to) {}

  private record Line(String services, PortNames.Name from) {}

  private final AccessChange.Type type;
  private final Mode mode;
  private final Function<Ends, List<Party>> senders;
  private final Snapshot other;
  private final Reads network;
  private final Packets packets;
  private final List<Access> all = new ArrayList<>();
  private boolean truncated;

  private Sentences(
      AccessChange.Type type,
      Mode mode,
      Function<Ends, List<Party>> senders,
      Snapshot other,
      Reads network) {
    this.other = other;
    this.senders = senders;
    this.type = type;
    this.mode = mode;
    this.network = network;
    this.packets = Packets.of(network);
  }

  /**
   * @param mode {@link Mode#CONVERSATION} for changes that concern only replies
   * @param senders the senders that each pair stands for
   * @param translations those of destinations in both snapshots
   * @param other the snapshot that lacks the access
   */
  static AccessReport of(
      AccessChange.Type type,
      Mode mode,
      Map<Ends, PacketSet> changes,
      Function<Ends, List<Party>> senders,
      List<Rewrites> translations,
      Snapshot other,
      Reads network) {
    var sentences = new Sentences(type, mode, senders, other, network);
    var everTranslated =
        Suppliers.memoize(
            () ->
                Packets.space(network)
                    .union(translations.stream().map(Rewrites::selected).toList())
                    .or(network.ask(new Obligations.Translated())));
    changes.forEach((ends, changed) -> sentences.add(ends, changed, everTranslated));
    return sentences.report();
  }

  private List<PortEnd> ports(Party party) {
    return party.parts(network).stream().flatMap(part -> part.ports(network).stream()).toList();
  }

  private List<PortEnd> senders(Ends ends) {
    return senders.apply(ends).stream().flatMap(party -> ports(party).stream()).toList();
  }

  private void add(Ends ends, PacketSet changed, Supplier<PacketSet> everTranslated) {
    var receivers = ports(ends.to());
    var own =
        packets.space.subnets(
            HeaderField.DESTINATION,
            receivers.stream().flatMap(port -> port.addresses().stream()).toList());
    var open = receivers.stream().filter(port -> port.ips().isEmpty()).toList();
    var direct = changed;
    if (type != AccessChange.Type.NOT_DECIDED && open.size() < receivers.size()) {
      // A translated packet is for the port with the new address, even beside one without any.
      var translated = open.isEmpty() ? changed : network.ask(new Obligations.Translated());
      direct = changed.minus(translated.minus(own));
    }
    // Further addresses are named like translated ones, if they are single.
    var further =
        packets.space.addresses(
            HeaderField.DESTINATION, receivers.stream().flatMap(AddressWords::single).toList());
    if (type != AccessChange.Type.NOT_DECIDED && open.isEmpty() && direct.within(further)) {
      if (receivers.size() > 1) {
        addFurther(ends, receivers, direct);
        changed = changed.minus(direct);
      }
      direct = packets.space.none();
    }
    if (!direct.isEmpty()) {
      var to = having(receivers, HeaderField.DESTINATION, direct);
      boolean any =
          to.isEmpty()
              || (type == AccessChange.Type.NOT_DECIDED
                  && direct.minus(own).overlaps(everTranslated.get()));
      add(
          ends,
          any ? receivers.stream().map(PortEnd::uuid).collect(Collectors.toSet()) : to,
          "",
          direct);
    }
    var rest = changed.minus(direct);
    for (int named = 0; !rest.isEmpty() && named < ADDRESSES; named++) {
      var address = rest.first().destination();
      var some = rest.and(packets.space.address(HeaderField.DESTINATION, address));
      example(ends.to(), having(senders(ends), HeaderField.SOURCE, some), some)
          .flatMap(example -> Examples.receiver(example.passage(), network))
          .ifPresent(port -> add(ends, Set.of(port.uuid()), " at " + address.toString(), some));
      rest = rest.minus(some);
    }
    truncated |= !rest.isEmpty();
  }

  private void add(Ends ends, Set<UUID> to, String address, PacketSet changed) {
    var words = new AddressWords(network);
    var versions = words.versions(changed);
    if (versions.size() == 2
        && type != AccessChange.Type.NOT_DECIDED
        && !ServiceText.of(versions.getFirst(), packets)
            .equals(ServiceText.of(versions.getLast(), packets))) {
      versions.forEach(some -> add(ends, to, address, some));
      return;
    }
    var from = having(senders(ends), HeaderField.SOURCE, changed);
    if (!from.isEmpty() && !to.isEmpty() && !(from.size() == 1 && from.equals(to))) {
      var addresses =
          (address.isEmpty() ? outside(" at ", to, HeaderField.DESTINATION, changed) : address)
              + outside(" from ", from, HeaderField.SOURCE, changed)
              + words.furtherSources(from, changed);
      var services =
          ServiceText.of(changed, packets)
              + (addresses.isEmpty()
                      && versions.size() == 1
                      && type != AccessChange.Type.NOT_DECIDED
                  ? words.version(from, to, changed)
                  : addresses);
      all.add(new Access(ends.to(), from, to, services, changed));
    }
  }

  /** Several ports may share a virtual IP. */
  private void addFurther(Ends ends, List<PortEnd> receivers, PacketSet changed) {
    var destinations = changed.only(HeaderField.DESTINATION);
    var addresses =
        receivers.stream()
            .flatMap(AddressWords::single)
            .distinct()
            .filter(ip -> destinations.has(HeaderField.DESTINATION, ip))
            .toList();
    truncated |= addresses.size() > ADDRESSES;
    for (var address : addresses.subList(0, Math.min(ADDRESSES, addresses.size()))) {
      var some = changed.and(packets.space.address(HeaderField.DESTINATION, address));
      add(ends, having(receivers, HeaderField.DESTINATION, some), " at " + address, some);
    }
  }

  /** Names the addresses of an end that is outside, if they are a few networks. */
  private String outside(String word, Set<UUID> ports, HeaderField field, PacketSet changed) {
    if (!PortClass.of(ports.iterator().next(), network).type().isOutside()) {
      return "";
    }
    var prefixes = OutsideText.prefixes(changed, field, network);
    return prefixes.isEmpty() ? "" : word + String.join(", ", prefixes);
  }

  private static Set<UUID> having(List<PortEnd> ports, HeaderField field, PacketSet set) {
    var addresses = set.only(field);
    return ports.stream()
        .filter(port -> port.ips().isEmpty() || port.isAmong(addresses, field))
        .map(PortEnd::uuid)
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  /** Joins the senders with the same access, and then their receivers. */
  private AccessReport report() {
    var names = new PortNames(network, other);
    var lines = MultimapBuilder.linkedHashKeys().arrayListValues().<Line, Access>build();
    for (var column :
        Multimaps.index(all, one -> new Column(one.services(), one.to())).asMap().values()) {
      for (var from : names.of(union(column, Access::from))) {
        column.stream()
            .filter(one -> !Collections.disjoint(one.from(), from.ports()))
            .forEach(one -> lines.put(new Line(one.services(), from), one));
      }
    }
    var sentences = new TreeMap<String, Supplier<Optional<AccessChange>>>();
    lines
        .asMap()
        .forEach(
            (line, some) -> {
              for (var to : names.of(union(some, Access::to))) {
                var change =
                    AccessChange.newBuilder()
                        .setType(type)
                        .setFrom(line.from().text())
                        .setTo(to.text())
                        .setServices(line.services());
                sentences.put(sentence(change), () -> explained(change, line.from(), to, some));
              }
            });
    var report =
        AccessReport.newBuilder()
            .setTruncated(truncated || sentences.size() > AnalysisLimits.CHANGES);
    sentences.values().stream()
        .limit(AnalysisLimits.CHANGES)
        .forEach(change -> change.get().ifPresent(report::addChanges));
    return report.build();
  }

  private static Set<UUID> union(Collection<Access> some, Function<Access, Set<UUID>> ports) {
    return some.stream().flatMap(one -> ports.apply(one).stream()).collect(Collectors.toSet());
  }

  private String sentence(AccessChange.Builder change) {
    boolean replies = mode == Mode.CONVERSATION;
    var verb =
        switch (type) {
          case GAINED -> replies ? "now gets replies from" : "can now reach";
          case LOST -> replies ? "no longer gets replies from" : "can no longer reach";
          default -> replies ? "may gain or lose the replies of" : "may gain or lose access to";
        };
    return String.join(" ", change.getFrom(), verb, change.getTo(), "on", change.getServices());
  }

  /** Empty if the only such packets are those of ports to themselves. */
  private Optional<AccessChange> explained(
      AccessChange.Builder change,
      PortNames.Name from,
      PortNames.Name to,
      Collection<Access> some) {
    for (var access : some) {
      var receivers = Sets.intersection(access.to(), to.ports());
      if (receivers.isEmpty()) {
        continue;
      }
      var ips =
          receivers.stream()
              .flatMap(port -> network.ask(new PortEnd.Of(port)).ips().stream())
              .toList();
      var packets =
          access.packets().preferring(this.packets.space.addresses(HeaderField.DESTINATION, ips));
      var example =
          example(access.target(), Sets.intersection(access.from(), from.ports()), packets);
      if (example.isPresent()) {
        var found = example.get();
        var doubt =
            found.passage().last(Role.DOUBTS).filter(any -> type == AccessChange.Type.NOT_DECIDED);
        return Optional.of(
            change
                .setSentence(
                    sentence(change) + doubt.map(cause -> ", because " + cause.text()).orElse(""))
                .setExample(Examples.of(found.sender(), found.packet(), found.passage(), network))
                .build());
      }
    }
    return Optional.of(change.setSentence(sentence(change)).build())
        .filter(any -> type == AccessChange.Type.NOT_DECIDED);
  }

  private record Example(UUID sender, Header packet, Passage passage) {}

  private Optional<Example> example(Party target, Set<UUID> senders, PacketSet changed) {
    var space = packets.space;
    var ends =
        senders.stream()
            .map(port -> network.ask(new PortEnd.Of(port)))
            .sorted(Comparator.comparing(PortEnd::name));
    for (var sender : ends.toList()) {
      var passage =
          SenderWalk.of(sender.uuid(), false, space.all(), Walk.ofAll(target, mode, network));
      var arriving =
          changed
              .and(type == AccessChange.Type.NOT_DECIDED ? passage.possible() : passage.sure())
              .minus(space.addresses(HeaderField.DESTINATION, sender.ips()));
      if (!arriving.isEmpty()) {
        var packet = Examples.choose(arriving, network);
        var explained =
            SenderWalk.of(
                sender.uuid(), false, space.of(packet), Walk.ofOne(target, mode, network));
        return Optional.of(new Example(sender.uuid(), packet, explained));
      }
    }
    return Optional.empty();
  }
}
