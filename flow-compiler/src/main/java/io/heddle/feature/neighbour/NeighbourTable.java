package io.heddle.feature.neighbour;

import io.heddle.feature.neighbour.NeighbourAction.Ask;
import io.heddle.feature.neighbour.NeighbourAction.Forget;
import io.heddle.feature.neighbour.NeighbourAction.Forward;
import io.heddle.feature.neighbour.NeighbourAction.Held;
import io.heddle.feature.neighbour.NeighbourAction.Learn;
import io.heddle.feature.neighbour.NeighbourAction.Unreachable;
import io.heddle.feature.neighbour.NeighbourMacs.Neighbour;
import io.heddle.framework.punt.Deadlines;
import io.heddle.framework.punt.FairQueue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/**
 * Resolves the addresses of neighbours for all routers (RFC 826, RFC 4861 section 7.2). It keeps
 * the first packets to an unknown neighbour, asks for the neighbour's MAC address, and asks again
 * before a learned address gets too old. It does nothing itself but returns {@link
 * NeighbourAction}s, and knows no time but the one that it is given, in nanoseconds. For one thread
 * at a time.
 *
 * <p>Announcements change known addresses and never add any. So the table's size depends only on
 * the packets that routers had to send, and each router's share is bounded. The last announcement
 * wins, but a MAC address changes at most once in {@link NeighbourLimits#MAC_HOLDS}.
 */
final class NeighbourTable {
  private sealed interface State {
    RouterShare share();
  }

  /** A neighbour that is being asked for; packets wait for its answer. */
  private record Sought(RouterShare share, List<Held> held, int asked) implements State {}

  /** A neighbour that did not answer. */
  private record Silent(RouterShare share) implements State {}

  /**
   * A neighbour whose MAC address is known.
   *
   * @param changed when it last had another MAC address
   * @param asked number of requests since its last message
   * @param claim the MAC address that was announced since, too soon after the last change
   */
  private record Bound(
      RouterShare share, long mac, long changed, long heard, int asked, Optional<Long> claim)
      implements State {
    Bound(RouterShare share, long mac, long changed, long heard) {
      this(share, mac, changed, heard, 0, Optional.empty());
    }

    boolean holds(long now) {
      return asked == 0 && now - changed < NeighbourLimits.MAC_HOLDS.toNanos();
    }

    /** Whether there is neither an unanswered request nor a change that waits. */
    boolean isSettled() {
      return asked == 0 && claim.isEmpty();
    }

    Bound claimed(long claim) {
      return new Bound(share, mac, changed, heard, asked, Optional.of(claim));
    }
  }

  private final Function<Neighbour, Optional<Duration>> age;
  private final Map<Neighbour, State> states = new HashMap<>();
  private final Map<UUID, RouterShare> shares = new HashMap<>();
  private final Set<UUID> full = new HashSet<>();
  private final Deadlines<Neighbour> deadlines = new Deadlines<>();
  private int packets;
  private int silent;

  /**
   * @param age the time after which a neighbour is asked again; empty for never
   */
  NeighbourTable(Function<Neighbour, Optional<Duration>> age) {
    this.age = age;
  }

  /** Handles a packet for a neighbour whose MAC address is unknown in its switch. */
  List<NeighbourAction> wanted(UUID router, Neighbour neighbour, Held packet, long now) {
    var state = states.get(neighbour);
    if (state instanceof Bound bound) {
      return List.of(new Forward(neighbour, packet, bound.mac()));
    }
    if (state instanceof Silent) {
      return List.of();
    }
    if (state instanceof Sought sought) {
      if (sought.held().size() < NeighbourLimits.PACKETS_PER_NEIGHBOUR && hasRoom(sought.share())) {
        sought.held().add(packet);
        count(sought.share(), 1);
      }
      return List.of();
    }
    var share = shares.computeIfAbsent(router, RouterShare::new);
    makeRoom(share);
    // Making room may have removed the share if it was empty.
    shares.put(router, share);
    share.sought.add(neighbour);
    count(share, 1);
    states.put(neighbour, new Sought(share, new ArrayList<>(List.of(packet)), 1));
    deadlines.set(neighbour, now + timeout(1));
    return List.of(new Ask(neighbour, Optional.empty(), Optional.of(packet.chassis())));
  }

  /** Asks for an unknown neighbour although no packet waits for it. */
  List<NeighbourAction> seek(UUID router, Neighbour neighbour, long now) {
    if (knows(neighbour)) {
      return List.of();
    }
    var share = shares.computeIfAbsent(router, RouterShare::new);
    share.sought.add(neighbour);
    return askForSought(neighbour, new Sought(share, new ArrayList<>(), 0), now);
  }

  private boolean hasRoom(RouterShare share) {
    return share.packets < NeighbourLimits.PACKETS_PER_ROUTER && packets < NeighbourLimits.PACKETS;
  }

  /** Gives up the oldest searches: a neighbour that answers at all has answered them by now. */
  private void makeRoom(RouterShare share) {
    while (share.packets >= NeighbourLimits.PACKETS_PER_ROUTER) {
      remove(share.sought.iterator().next());
    }
    while (packets >= NeighbourLimits.PACKETS) {
      var largest = shares.values().stream().max(Comparator.comparingInt(s -> s.packets));
      remove(largest.orElseThrow().sought.iterator().next());
    }
  }

  private void count(RouterShare share, int more) {
    share.packets += more;
    packets += more;
  }

  /** Whether an address is known or sought, so that announcements of it matter. */
  boolean knows(Neighbour neighbour) {
    return states.containsKey(neighbour);
  }

  /** Whether a neighbour is known with this MAC address. */
  boolean isAt(Neighbour neighbour, long mac) {
    return states.get(neighbour) instanceof Bound bound && bound.mac() == mac;
  }

  /** Handles the announcement of a MAC address. */
  List<NeighbourAction> heard(Neighbour neighbour, long mac, long now) {
    var state = states.get(neighbour);
    if (state == null) {
      return List.of();
    }
    if (state instanceof Bound bound && bound.mac() == mac) {
      know(neighbour, new Bound(bound.share(), mac, bound.changed(), now));
      return List.of();
    }
    if (state instanceof Bound bound && bound.holds(now)) {
      know(neighbour, bound.claimed(mac));
      return List.of();
    }
    var share = state.share();
    var effects = new ArrayList<NeighbourAction>();
    boolean refused = share.full() && !(state instanceof Bound);
    if (!refused) {
      effects.add(new Learn(neighbour, mac));
    }
    effects.addAll(answered(neighbour, mac));
    if (refused) {
      shares.put(share.router(), share);
      full.add(share.router());
    } else {
      bind(share.router(), neighbour, mac, now);
    }
    return effects;
  }

  /** Releases the packets that waited for a neighbour. */
  private List<NeighbourAction> answered(Neighbour neighbour, long mac) {
    var held = states.get(neighbour) instanceof Sought sought ? sought.held() : List.<Held>of();
    remove(neighbour);
    return held.stream()
        .<NeighbourAction>map(packet -> new Forward(neighbour, packet, mac))
        .toList();
  }

  private void bind(UUID router, Neighbour neighbour, long mac, long now) {
    var share = shares.computeIfAbsent(router, RouterShare::new);
    share.bound.add(neighbour);
    know(neighbour, new Bound(share, mac, now, now));
  }

  private void know(Neighbour neighbour, Bound bound) {
    states.put(neighbour, bound);
    deadlines.clear(neighbour);
    if (bound.claim().isPresent()) {
      deadlines.set(neighbour, bound.changed() + NeighbourLimits.MAC_HOLDS.toNanos());
    } else {
      age.apply(neighbour).ifPresent(a -> deadlines.set(neighbour, bound.heard() + a.toNanos()));
    }
  }

  /** Takes over an address from a row that existed at the start or that another member wrote. */
  List<NeighbourAction> written(UUID router, Neighbour neighbour, long mac, long now) {
    if (isAt(neighbour, mac)) {
      return List.of();
    }
    var effects = answered(neighbour, mac);
    bind(router, neighbour, mac, now);
    return effects;
  }

  /** Removes an address whose row was deleted. */
  void deleted(Neighbour neighbour) {
    if (states.get(neighbour) instanceof Bound) {
      remove(neighbour);
    }
  }

  /** Soon asks for an address that may have moved without an announcement, whatever its age. */
  void verify(Neighbour neighbour, long now) {
    if (states.get(neighbour) instanceof Bound bound && bound.isSettled()) {
      // An open request would let the next announcement change the address at once.
      long held = bound.changed() + NeighbourLimits.MAC_HOLDS.toNanos();
      deadlines.set(neighbour, bound.holds(now) ? held : now);
    }
  }

  /** Applies the present options of its router to the age of a neighbour. */
  void ageChanged(Neighbour neighbour) {
    if (states.get(neighbour) instanceof Bound bound && bound.asked() == 0) {
      know(neighbour, bound);
    }
  }

  /** When {@link #tick} has something to do. */
  Optional<Long> next() {
    return deadlines.first();
  }

  /** Does what is due, up to a limit of requests. Routers take turns. */
  List<NeighbourAction> tick(long now) {
    var effects = new ArrayList<NeighbourAction>();
    var turns = new FairQueue<UUID, Neighbour>(states.size());
    for (var neighbour : deadlines.due(now)) {
      var state = states.get(neighbour);
      if (state instanceof Silent) {
        remove(neighbour);
      } else {
        turns.add(state.share().router(), neighbour);
      }
    }
    for (int i = 0; i < NeighbourLimits.QUESTIONS_PER_TICK && !turns.isEmpty(); i++) {
      turns.next().map(neighbour -> due(neighbour, now)).ifPresent(effects::addAll);
    }
    return effects;
  }

  private List<NeighbourAction> due(Neighbour neighbour, long now) {
    var state = states.get(neighbour);
    if (state instanceof Sought sought) {
      return sought.asked() < NeighbourLimits.QUESTIONS
          ? askForSought(neighbour, sought, now)
          : giveUp(neighbour, sought, now);
    }
    if (state instanceof Bound bound && bound.claim().isPresent()) {
      return heard(neighbour, bound.claim().get(), now);
    }
    if (state instanceof Bound bound && bound.asked() < NeighbourLimits.QUESTIONS) {
      return List.of(askAgain(neighbour, bound, now));
    }
    if (state instanceof Bound bound && !isOld(neighbour, bound, now)) {
      know(neighbour, new Bound(bound.share(), bound.mac(), bound.changed(), bound.heard()));
      return List.of();
    }
    remove(neighbour);
    return state instanceof Bound ? List.of(new Forget(neighbour)) : List.of();
  }

  private boolean isOld(Neighbour neighbour, Bound bound, long now) {
    return age.apply(neighbour).filter(a -> now - bound.heard() >= a.toNanos()).isPresent();
  }

  private List<NeighbourAction> askForSought(Neighbour neighbour, Sought sought, long now) {
    int asked = sought.asked() + 1;
    states.put(neighbour, new Sought(sought.share(), sought.held(), asked));
    deadlines.set(neighbour, now + timeout(asked));
    var last = sought.held().stream().reduce((earlier, later) -> later).map(Held::chassis);
    return List.of(new Ask(neighbour, Optional.empty(), last));
  }

  /**
   * Asks the known MAC address first. The last request goes to all, since the address may have
   * moved.
   */
  private NeighbourAction askAgain(Neighbour neighbour, Bound bound, long now) {
    int asked = bound.asked() + 1;
    var again =
        new Bound(
            bound.share(), bound.mac(), bound.changed(), bound.heard(), asked, Optional.empty());
    states.put(neighbour, again);
    deadlines.set(neighbour, now + timeout(asked));
    var mac = asked < NeighbourLimits.QUESTIONS ? Optional.of(bound.mac()) : Optional.<Long>empty();
    return new Ask(neighbour, mac, Optional.empty());
  }

  private List<NeighbourAction> giveUp(Neighbour neighbour, Sought sought, long now) {
    var share = sought.share();
    remove(neighbour);
    if (share.silent.size() >= NeighbourLimits.SILENT_PER_ROUTER) {
      remove(share.silent.iterator().next());
    }
    if (silent < NeighbourLimits.SILENT) {
      shares.put(share.router(), share);
      share.silent.add(neighbour);
      silent++;
      states.put(neighbour, new Silent(share));
      deadlines.set(neighbour, now + NeighbourLimits.HOLD_DOWN.toNanos());
    }
    return sought.held().stream()
        .<NeighbourAction>map(packet -> new Unreachable(neighbour, packet))
        .toList();
  }

  /**
   * Keeps a known address if no request could be sent, since then a missing answer means nothing.
   */
  void couldNotAsk(Neighbour neighbour, long now) {
    if (states.get(neighbour) instanceof Bound bound) {
      know(neighbour, new Bound(bound.share(), bound.mac(), bound.changed(), now));
    }
  }

  private static long timeout(int asked) {
    return NeighbourLimits.FIRST_WAIT.toNanos() << (asked - 1);
  }

  private void remove(Neighbour neighbour) {
    var state = states.remove(neighbour);
    if (state == null) {
      return;
    }
    deadlines.clear(neighbour);
    var share = state.share();
    if (state instanceof Sought sought) {
      share.sought.remove(neighbour);
      count(share, -sought.held().size());
    } else if (state instanceof Silent) {
      share.silent.remove(neighbour);
      silent--;
    } else {
      share.bound.remove(neighbour);
      full.remove(share.router());
    }
    if (share.empty()) {
      shares.remove(share.router());
    }
  }

  /** The routers that could not learn further addresses. */
  Set<UUID> full() {
    return Set.copyOf(full);
  }

  /** Number of waiting packets. */
  int waiting() {
    return packets;
  }
}
