package io.heddle.framework.rule;

import com.google.common.collect.Collections2;
import com.google.common.collect.Ordering;
import io.heddle.engine.Domain;
import io.heddle.engine.Facts;
import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.engine.Relation.Pair;
import io.heddle.framework.expression.Expression;
import io.heddle.framework.expression.Member;
import io.heddle.framework.expression.Superset;
import io.heddle.framework.expression.Value;
import io.heddle.framework.flow.Family;
import io.heddle.framework.plan.AddressSource;
import io.heddle.framework.rule.AddressBuckets.Filled;
import io.heddle.framework.rule.GroupAddresses.Members;
import io.heddle.framework.topology.Addressing;
import io.heddle.framework.topology.DuplicateAddresses;
import io.heddle.model.schema.Schema;
import io.heddle.runtime.Threshold;
import io.heddle.v1.AddressSet;
import io.heddle.v1.PortGroup;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** The address sets that match expressions refer to, with their members in buckets. */
public final class AddressSets {
  /**
   * Sets with members in more buckets are large. Rules contain the members of small sets, which
   * often takes fewer flows.
   */
  static final int SMALL = 32;

  private static final int MEMBERS =
      Schema.rows().kind(AddressSet.class).column("addresses").maxElements();

  private AddressSets() {}

  /**
   * @param cut whether the row has more than {@link #MEMBERS} addresses
   */
  private record Division(UUID set, AddressBuckets buckets, boolean cut) {}

  private record Divided(UUID set) implements Query<Division> {
    @Override
    public Division answer(Reads network) {
      return revise(new Division(set, AddressBuckets.EMPTY, false), network);
    }

    @Override
    public Division revise(Division earlier, Reads network) {
      var addresses = network.get(AddressSet.class, set).orElseThrow().getAddressesList();
      boolean cut = addresses.size() > MEMBERS;
      var kept = cut ? addresses.subList(0, MEMBERS) : addresses;
      return new Division(set, earlier.buckets().with(kept), cut);
    }
  }

  private record Bucket(UUID set, int number) {}

  /** The contents of a row's bucket, as its only value. */
  private static final Relation<Bucket, Filled> CONTENTS =
      new Relation<>(
          "BUCKET_CONTENTS",
          new Facts<>(Domain.rows(AddressSet.class), Divided::new),
          (Division row) ->
              row.buckets().filled().stream()
                  .map(bucket -> new Pair<>(new Bucket(row.set(), bucket.number()), bucket))
                  .toList());

  /** The buckets of a row that are not empty. */
  private static final Relation<UUID, Integer> FILLED =
      new Relation<>(
          "FILLED_BUCKETS",
          Domain.keys(CONTENTS),
          (bucket, network) -> List.of(new Pair<>(bucket.set(), bucket.number())));

  public static final List<Relation<?, ?>> RELATIONS =
      List.of(
          CONTENTS,
          FILLED,
          GroupAddresses.ALL,
          GroupAddresses.BUCKETS_OF,
          GroupAddresses.DIVIDED,
          DomainSets.ADDRESSES,
          DomainSets.BUCKETS);

  /** The addresses of an AddressSet row. */
  private record OfRow(UUID set) implements AddressSource {
    @Override
    public Collection<Integer> buckets(Reads network) {
      return network.related(FILLED, set);
    }

    @Override
    public List<Member> members(int bucket, Reads network) {
      return network.related(CONTENTS, new Bucket(set, bucket)).stream()
          .findAny()
          .map(Filled::members)
          .orElse(List.of());
    }
  }

  /** The addresses of a port group's ports. */
  private record OfPorts(Members ports) implements AddressSource {
    @Override
    public Collection<Integer> buckets(Reads network) {
      return network.related(GroupAddresses.BUCKETS_OF, ports);
    }

    @Override
    public int size(Reads network) {
      return network.related(GroupAddresses.ALL, ports).size();
    }

    @Override
    public List<Member> members(int bucket, Reads network) {
      return List.copyOf(
          Collections2.transform(GroupAddresses.in(ports, bucket, network), Member::of));
    }
  }

  /** The MAC address from which the controller checks the health of back ends. */
  private record OfChecks() implements AddressSource {
    static final String NAME = "svc_monitor_mac";

    @Override
    public Collection<Integer> buckets(Reads network) {
      return List.of(AddressBuckets.bucket(member()));
    }

    @Override
    public List<Member> members(int bucket, Reads network) {
      return List.of(member());
    }

    private static Member member() {
      return Member.parse(DuplicateAddresses.macText(Addressing.CONTROLLER_MAC));
    }
  }

  /** Finds the set that expressions call {@code $name}. */
  public static Optional<AddressSource> named(String name, Reads network) {
    if (name.startsWith(OutsideSets.MARK)) {
      return OutsideSets.named(name, network);
    }
    var rows = network.index(AddressSet.class, "name", name);
    if (!rows.isEmpty()) {
      return Optional.of(new OfRow(rows.iterator().next()));
    }
    var ports = ofPorts(name, network);
    if (ports.isPresent()) {
      return ports;
    }
    return name.equals(OfChecks.NAME)
        ? Optional.of(new OfChecks())
        : DomainSets.named(name, network);
  }

  /** Whether {@code $name} is a DomainSet, whose members change without a commit of a client. */
  public static boolean followsDns(String name, Reads network) {
    return named(name, network).filter(DomainSets.Resolved.class::isInstance).isPresent();
  }

  private record Large(AddressSource set) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return set.buckets(network).size() > Threshold.SMALL_ADDRESS_SET.of(SMALL);
    }
  }

  /** Whether rules should refer to the set that expressions call {@code $name} by its name. */
  public static boolean large(String name, Reads network) {
    return named(name, network)
        .filter(
            set ->
                set instanceof OfPorts group
                    ? GroupAddresses.isLarge(group.ports(), network)
                    : network.ask(new Large(set)))
        .isPresent();
  }

  /** See {@link io.heddle.framework.expression.Names#outside}. */
  public static Optional<String> outside(String name, int width, Reads network) {
    return OutsideSets.name(name, width, network);
  }

  private record Empty(AddressSource set) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return set.buckets(network).isEmpty();
    }
  }

  /**
   * The packets of a rule that drops. As in OVN, {@code ip4.src != $set} is true for all packets
   * while the set is empty, also for those without the field. That excludes domain sets, which OVN
   * lacks and which become empty by themselves.
   */
  public static Expression dropped(Expression match, Reads network) {
    return Superset.always(
        match,
        (compare, equal) ->
            !equal && compare.values().stream().allMatch(value -> isEmpty(value, network)));
  }

  private static boolean isEmpty(Value value, Reads network) {
    return value instanceof Value.AddressSet set
        && named(set.name(), network)
            .filter(source -> !(source instanceof DomainSets.Resolved))
            .filter(source -> network.ask(new Empty(source)))
            .isPresent();
  }

  private record Incomplete(UUID set) implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      var division = network.ask(new Divided(set));
      return division.cut() || division.buckets().incomplete();
    }
  }

  /** Whether the set that expressions call {@code $name} lacks members that its row means. */
  public static boolean incomplete(String name, Reads network) {
    return network.index(AddressSet.class, "name", name).stream()
        .anyMatch(set -> network.ask(new Incomplete(set)));
  }

  private static Optional<AddressSource> ofPorts(String name, Reads network) {
    boolean ipv4 = name.endsWith("_ip4");
    if (!ipv4 && !name.endsWith("_ip6")) {
      return Optional.empty();
    }
    var groups = network.index(PortGroup.class, "name", name.substring(0, name.lastIndexOf('_')));
    return groups.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new OfPorts(new Members(groups.iterator().next(), ipv4 ? Family.IPV4 : Family.IPV6)));
  }

  /** All members of the set that expressions call {@code $name}. */
  public static Optional<List<Member>> members(String name, Reads network) {
    return named(name, network).map(set -> members(set, network));
  }

  static List<Member> members(AddressSource set, Reads network) {
    var members = new ArrayList<Member>();
    for (int bucket : Ordering.natural().sortedCopy(set.buckets(network))) {
      members.addAll(set.members(bucket, network));
    }
    return List.copyOf(members);
  }

  /** Descriptions of what is wrong with the members of an AddressSet row. */
  public static List<String> faults(UUID set, Reads network) {
    var division = network.ask(new Divided(set));
    var faults = new ArrayList<>(division.buckets().faults());
    if (division.cut()) {
      faults.add("has more than " + MEMBERS + " addresses; divide it");
    }
    return faults;
  }
}
