package io.heddle.model.cluster;

import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.runtime.Sha256;
import io.heddle.v1.Controller;
import io.heddle.v1.Division;
import io.heddle.v1.Precondition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;

/**
 * Assignment of chassis to members. It is derived from a snapshot, so all members that have applied
 * the same log agree. The {@link Division} names the owners of hosts.
 *
 * <p>Hosts that it does not name yet, and other work that only one member may do, are assigned by
 * weighted rendezvous hashing: each member gets a score from a hash of its name and the work's
 * name, and the highest score wins. Members of all releases must compute the same.
 *
 * @see <a href="https://doi.org/10.1109/90.663936">Thaler, Ravishankar: Using Name-Based Mappings
 *     to Increase Hit Rates</a>
 */
public final class Ownership {
  /** The assignment before the first snapshot. */
  public static final Ownership NONE = divided("", -1, Map.of());

  private static final double UNIT = 0x1p-53;

  /** UUID of the only {@link Division} row, whichever member writes it first. */
  public static final UUID ROW =
      UUID.nameUUIDFromBytes("Division".getBytes(StandardCharsets.UTF_8));

  /** A new digest costs more than its use. */
  private static final ThreadLocal<MessageDigest> DIGEST = ThreadLocal.withInitial(Sha256::create);

  private final String self;
  private final long division;
  private final long epoch;
  private final SortedMap<String, Integer> shares;
  private final Map<String, String> owners;
  private final Map<String, Integer> discounts;

  private Ownership(
      String self,
      long division,
      long epoch,
      Map<String, Integer> shares,
      Map<String, String> owners,
      Map<String, Integer> discounts) {
    this.discounts = discounts;
    this.owners = owners;
    this.self = self;
    this.division = division;
    this.epoch = epoch;
    this.shares = new TreeMap<>(shares);
  }

  /** Returns the assignment for a single member, which owns all chassis. */
  public static Ownership sole(String self, long epoch) {
    return new Ownership(self, 0, epoch, Map.of(self, 1), Map.of(), Map.of());
  }

  /**
   * Returns the assignment for these members and weights; without members, no chassis has an owner.
   */
  public static Ownership divided(String self, long epoch, Map<String, Integer> shares) {
    return new Ownership(self, epoch, epoch, shares, Map.of(), Map.of());
  }

  /** Returns the assignment of a row. */
  public static Ownership divided(String self, long epoch, Division row) {
    var owners = row.getOwnersCount() > 0 ? row.getOwnersMap() : row.getGatewaysMap();
    return new Ownership(self, epoch, epoch, row.getSharesMap(), owners, row.getDiscountsMap());
  }

  /**
   * Returns the assignment in a snapshot.
   *
   * @param self this member's name
   * @param alone whether it is the only member; then it owns all chassis since its last start,
   *     whatever the {@link Division} row contains
   */
  public static Ownership of(Snapshot snapshot, String self, boolean alone) {
    var division = snapshot.rows(Division.class).values().stream().findFirst();
    long agreed = division.map(Row::version).orElse(0L);
    if (alone) {
      long started = start(snapshot, self).map(Row::version).orElse(0L);
      return new Ownership(
          self, agreed, Math.max(agreed, started), Map.of(self, 1), Map.of(), Map.of());
    }
    return divided(
        self,
        agreed,
        division.map(d -> d.as(Division.class)).orElse(Division.getDefaultInstance()));
  }

  /** Returns the assignment in a snapshot for a member with this view. */
  public static Ownership of(Snapshot snapshot, Membership.View view) {
    return of(snapshot, view.self(), view.members().equals(Set.of(view.self())));
  }

  /**
   * Returns the assignment in each snapshot, by the member's view at the time of the call. No
   * chassis has an owner for a member that is not {@linkplain Membership#isCurrent current},
   * because hosts may have newer flows than its rows.
   */
  public static Function<Snapshot, Ownership> of(Membership membership) {
    return snapshot -> {
      var known = of(snapshot, membership.view());
      return membership.isCurrent() ? known : divided(known.self, known.epoch, Map.of());
    };
  }

  private static Optional<Row> start(Snapshot snapshot, String self) {
    return snapshot.rowByName(Controller.class, self);
  }

  /** Returns whether changes of this kind of row may change the assignment. */
  public static boolean dependsOn(Kind kind) {
    return kind.type() == Division.class || kind.type() == Controller.class;
  }

  /**
   * Returns a number that grows with every change of the assignment; 0 before the first one. {@link
   * RoleGenerations} are derived from it.
   */
  public long epoch() {
    return epoch;
  }

  /** Makes a transaction fail unless this assignment is still valid. */
  Precondition unchanged(Snapshot snapshot) {
    var row = snapshot.rows(Division.class).keySet().stream().findFirst().orElse(ROW);
    return Edit.unchanged(Division.class, row, division);
  }

  /** Returns whether both give all work to the same members. */
  public boolean isSame(Ownership other) {
    return epoch == other.epoch && shares.equals(other.shares);
  }

  public String self() {
    return self;
  }

  /** Returns whether chassis have owners. */
  public boolean agreed() {
    return !shares.isEmpty();
  }

  /** Returns the weight of each member that owns chassis. */
  public Map<String, Integer> shares() {
    return Collections.unmodifiableMap(shares);
  }

  /** Returns the other members that own chassis. */
  public Set<String> others() {
    var others = new TreeSet<>(shares.keySet());
    others.remove(self);
    return others;
  }

  /** Returns whether this member owns the chassis, or the other work, of this name. */
  public boolean owns(String name) {
    return owner(name).filter(self::equals).isPresent();
  }

  /** Returns the member that owns the chassis; empty before the first assignment. */
  public Optional<String> owner(String name) {
    if (shares.size() == 1) {
      return Optional.of(shares.firstKey());
    }
    var named = owners.get(name);
    if (named != null && shares.containsKey(named)) {
      return Optional.of(named);
    }
    var bytes = name.getBytes(StandardCharsets.UTF_8);
    Optional<String> best = Optional.empty();
    double highest = 0;
    for (var share : shares.entrySet()) {
      double weight = share.getValue() * (1 - discounts.getOrDefault(share.getKey(), 0) / 100.0);
      double score = weight / -StrictMath.log(hash(share.getKey(), bytes));
      if (score > highest) {
        highest = score;
        best = Optional.of(share.getKey());
      }
    }
    return best;
  }

  /** Returns a number between 0 and 1, both exclusive. */
  private static double hash(String member, byte[] name) {
    var digest = DIGEST.get();
    digest.update(member.getBytes(StandardCharsets.UTF_8));
    digest.update((byte) 0);
    long bits = ByteBuffer.wrap(digest.digest(name)).getLong();
    return ((bits >>> 11) + 0.5) * UNIT;
  }

  @Override
  public String toString() {
    return self + " of " + shares + " since " + epoch;
  }
}
