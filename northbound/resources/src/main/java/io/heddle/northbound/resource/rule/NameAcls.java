package io.heddle.northbound.resource.rule;

import com.google.common.collect.ArrayListMultimap;
import io.heddle.model.net.Address;
import io.heddle.model.net.Prefix;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.stored.Implied;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.stored.VirtualIp;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.Nat;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Extends a rule whose other end is a name to the floating IPs, virtual IPs and link-local
 * addresses of that name. Each further ACL is a copy of one of the rule's own with other addresses,
 * so it keeps the edits of other clients.
 */
public final class NameAcls {
  private static final String PURPOSE = "further-addresses";
  private static final long LINK_LOCAL = 0xfe80_0000_0000_0000L;

  /** The match that {@link Rule#acl} writes. */
  private static final Pattern MATCH =
      Pattern.compile(
          "(?<target>\\w+port == \\S+) && (?<ip>ip[46])(?<side>\\.\\w+) == \\S+(?<rest> && .*)");

  private static final String FLOATING = "_public";
  private static final String VIRTUAL = "_virtual";
  private static final String LOCAL = "_link_local";

  private final Draft draft;
  private final Rows rows;

  /** The names whose address sets have lost an ACL. */
  private final Set<String> released = new TreeSet<>();

  /** The texts for matches, by the name and the sort of its addresses. */
  private final Map<List<String>, Optional<String>> texts = new HashMap<>();

  public NameAcls(Draft draft) {
    this.draft = draft;
    this.rows = draft.rows();
  }

  public void write(String rule) {
    var stored = ArrayListMultimap.<List<String>, Stored<Acl>>create();
    implied(rule, rows).forEach(acl -> stored.put(key(acl.row()), acl));
    for (var own : Rules.ownAcls(rule, rows)) {
      var acl = own.row().toBuilder().putExternalIds(Implied.COMPLETE, "true");
      draft.saveShared(own, acl);
      for (var copy : copies(acl.build())) {
        var same = stored.get(key(copy.build()));
        var old = same.isEmpty() ? new Stored<>("", Acl.getDefaultInstance()) : same.removeLast();
        draft.saveShared(
            old, copy.setAclKey(old.row().getAclKey()).putExternalIds(Implied.KEY, PURPOSE));
      }
    }
    stored.values().forEach(draft::delete);
    // Another client may have deleted the only ACL that used a set.
    for (var acl : draft.base().marked(Acl.class, Mark.RULE, rule)) {
      released.addAll(List.of(acl.id(Rule.PEER), Party.target(acl.row())));
    }
  }

  private static List<Stored<Acl>> implied(String rule, Rows rows) {
    return rows.marked(Acl.class, Mark.RULE, rule).stream()
        .filter(acl -> Implied.has(acl.row()))
        .toList();
  }

  private static List<String> key(Acl acl) {
    return List.of(acl.getMatch(), Party.target(acl), acl.getExternalIdsOrDefault(Rule.PEER, ""));
  }

  private List<Acl.Builder> copies(Acl acl) {
    var match = MATCH.matcher(acl.getMatch());
    var name = acl.getExternalIdsOrDefault(Rule.PEER, "");
    if (!match.matches() || Prefix.parseNetwork(name).isPresent()) {
      return List.of();
    }
    var peer = Party.find(rows, name);
    var target = Party.find(rows, Party.target(acl));
    return peer.isPresent() && !peer.get().isList(rows) && target.isPresent()
        ? copies(acl, match, target.get(), peer.get())
        : List.of();
  }

  private List<Acl.Builder> copies(Acl acl, Matcher match, Party target, Party peer) {
    var ip = match.group("ip");
    boolean ipv6 = ip.equals("ip6");
    var rest = match.group("rest");
    var start = match.group("target") + " && " + ip + match.group("side") + " == ";
    var copies = new ArrayList<Acl.Builder>();
    floating(peer, ipv6)
        .ifPresent(addresses -> copies.add(acl.toBuilder().setMatch(start + addresses + rest)));
    virtual(peer, ipv6)
        .ifPresent(addresses -> copies.add(acl.toBuilder().setMatch(start + addresses + rest)));
    if (ipv6 && target.mayShareLink(peer)) {
      if (peer.sort() == Mark.NETWORK) {
        copies.add(peer.hold(acl.toBuilder()).setMatch(start + "fe80::/10" + rest));
      } else {
        linkLocal(peer)
            .ifPresent(addresses -> copies.add(acl.toBuilder().setMatch(start + addresses + rest)));
      }
    }
    if (Rule.restricts(acl) && !Rule.isOutgoing(acl)) {
      // After SNAT, the target cannot tell the senders of a router apart. No other rule is
      // evaluated before load balancing, so the sender's own rules cannot override this ACL.
      floating(target, ipv6)
          .map(to -> "inport == " + peer.selector() + " && " + ip + ".dst == " + to + rest)
          .ifPresent(
              sent ->
                  copies.add(peer.hold(acl.toBuilder()).setDirection("from-lport").setMatch(sent)));
    }
    return copies;
  }

  private Optional<String> floating(Party party, boolean ipv6) {
    return text(
        party,
        FLOATING + (ipv6 ? 6 : 4),
        () -> Addresses.in(floating(party).toList()).stream().filter(own -> own.isIpv6() == ipv6));
  }

  private Stream<String> floating(Party party) {
    Stream<Stored<Nat>> rules;
    if (party.sort() == Mark.GROUP) {
      var ports = Party.ports(Mark.GROUP, party.name(), rows);
      var names =
          Stream.concat(
                  ports.stream().map(Port::name),
                  ports.stream().flatMap(VirtualIp::of).map(VirtualIp::toString))
              .collect(Collectors.toSet());
      rules =
          ports.stream()
              .map(Port::network)
              .distinct()
              .flatMap(network -> rows.marked(Nat.class, Mark.NETWORK, network).stream())
              .filter(nat -> names.contains(nat.id(Mark.PORT)));
    } else {
      var ofVirtual =
          party.sort() == Mark.PORT
              ? VirtualIp.of(Port.read(rows, party.name()))
                  .flatMap(shared -> shared.translations(rows).stream())
              : Stream.<Stored<Nat>>empty();
      rules = Stream.concat(rows.marked(Nat.class, party.sort(), party.name()).stream(), ofVirtual);
    }
    return rules.filter(nat -> !nat.id(Mark.PORT).isEmpty()).map(nat -> nat.row().getExternalIp());
  }

  /** A network's subnets include its virtual IPs. */
  private Optional<String> virtual(Party party, boolean ipv6) {
    return party.sort() == Mark.NETWORK
        ? Optional.empty()
        : text(
            party,
            VIRTUAL + (ipv6 ? 6 : 4),
            () ->
                Party.ports(party.sort(), party.name(), rows).stream()
                    .flatMap(port -> port.virtualIps().stream())
                    .filter(own -> own.isIpv6() == ipv6));
  }

  /** Port security permits only the address that follows from the MAC address. */
  private Optional<String> linkLocal(Party party) {
    return text(
        party,
        LOCAL,
        () ->
            Party.ports(party.sort(), party.name(), rows).stream()
                .filter(port -> Addresses.ofVersion(port.addresses(), true).isPresent())
                .flatMap(port -> port.mac().stream())
                .map(mac -> Address.eui64(LINK_LOCAL, mac)));
  }

  /** Empty without addresses. Those of a group or network are in a set, which its rules share. */
  private Optional<String> text(Party party, String suffix, Supplier<Stream<Address>> source) {
    return texts.computeIfAbsent(
        List.of(party.name(), suffix),
        any -> {
          var addresses = source.get().map(Address::toString).distinct().sorted().toList();
          if (addresses.isEmpty() || party.sort() == Mark.PORT) {
            return addresses.size() > 1
                ? Optional.of("{" + String.join(",", addresses) + "}")
                : addresses.stream().findFirst();
          }
          var name = party.selector().substring(1) + suffix;
          var old = Stored.first(sets(name), AddressSet.getDefaultInstance());
          var set = old.row().toBuilder().setName(name).putExternalIds(Implied.KEY, PURPOSE);
          if (!Set.copyOf(set.getAddressesList()).equals(Set.copyOf(addresses))) {
            set.clearAddresses().addAllAddresses(addresses);
          }
          draft.saveShared(old, set);
          return Optional.of("$" + name);
        });
  }

  private List<Stored<AddressSet>> sets(String name) {
    return rows.where(AddressSet.class, "name", name).stream()
        .filter(set -> Implied.has(set.row()))
        .toList();
  }

  public void deleteUnusedSets() {
    released.stream()
        .flatMap(
            name ->
                Stream.of(Mark.GROUP, Mark.NETWORK).flatMap(sort -> sort.groupNames(name).stream()))
        .distinct()
        .forEach(this::deleteUnusedSets);
  }

  private void deleteUnusedSets(String group) {
    Stream.of(FLOATING + 4, FLOATING + 6, VIRTUAL + 4, VIRTUAL + 6, LOCAL)
        .map(group::concat)
        .filter(set -> !rows.unrecorded().where(AddressSet.class, "name", set).isEmpty())
        .filter(set -> !isUsed(set, group))
        .forEach(set -> sets(set).forEach(draft::delete));
  }

  private boolean isUsed(String set, String group) {
    return rows.where(PortGroup.class, "name", group).stream()
        .flatMap(row -> Rules.about(row.id(Mark.GROUP) + row.id(Mark.NETWORK), rows))
        .flatMap(rule -> implied(rule, rows).stream())
        .anyMatch(acl -> acl.row().getMatch().contains("$" + set + " "));
  }
}
