package io.heddle.northbound.resource.topology;

import com.google.common.collect.Iterators;
import io.heddle.model.net.Address;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.draft.Draft;
import io.heddle.northbound.resource.draft.Phase;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Port;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.value.Addresses;
import io.heddle.northbound.resource.value.Gateway;
import io.heddle.northbound.resource.value.Range;
import io.heddle.v1.LoadBalancer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongBiFunction;
import java.util.stream.Stream;

/** The addresses that can be given out in a network or an uplink. */
public final class AddressBook {
  private final String place;
  private final String name;
  private final List<Range> ranges;
  private final List<Range> choices;
  private final List<Gateway> gateways;
  private final Function<Address, Stream<User>> users;
  private final Consumer<Address> taken;
  private final ToLongBiFunction<Address, Draft> released;

  /** The addresses that no choice has passed yet, by whether they are IPv6. */
  private final Map<Boolean, Iterator<Address>> candidates = new HashMap<>();

  /** The released addresses that choices have passed, by their IP version. */
  private final Map<Boolean, List<Address>> passed = new HashMap<>();

  /**
   * A row with an address.
   *
   * @param holder equal for rows that may share the address
   * @param text its name in messages
   * @param yields whether it leaves the address to a resource that asks for it
   */
  public record User(String holder, String text, Predicate<Draft> yields) {
    User(String holder, String text) {
      this(holder, text, draft -> false);
    }

    public static User of(Port port) {
      return new User("port " + port.name(), "port " + port.name());
    }

    static User ofService(Stored<LoadBalancer> service) {
      return new User(services(service.id(Mark.ROUTER)), "service " + service.row().getName());
    }

    /** The holder of a port's floating IPs. */
    public static String floating(String port) {
      return "floating " + port;
    }

    /** The holder of all services of a router. */
    public static String services(String router) {
      return "services " + router;
    }
  }

  /**
   * @param choices the part of the ranges that {@link #free} takes from
   * @param taken gets each address that is given out
   * @param released is higher for a later release of an address, and 0 if it can be reused at once
   */
  AddressBook(
      Mark sort,
      String name,
      List<Range> ranges,
      List<Range> choices,
      List<Gateway> gateways,
      Function<Address, Stream<User>> users,
      Consumer<Address> taken,
      ToLongBiFunction<Address, Draft> released) {
    this.released = released;
    this.place = sort + " " + name;
    this.name = name;
    this.ranges = ranges;
    this.choices = choices;
    this.gateways = gateways;
    this.users = users;
    this.taken = taken;
  }

  /**
   * Gives out the address that has been free longest, and that the change does not ask for. Of
   * equal ones, it takes the lowest.
   */
  public Address free(boolean ipv6, Draft draft) {
    var rest =
        candidates.computeIfAbsent(
            ipv6,
            any ->
                Iterators.concat(
                    choices.stream()
                        .filter(range -> range.first().isIpv6() == ipv6)
                        .map(range -> range.addresses().iterator())
                        .iterator()));
    var waiting = passed.computeIfAbsent(ipv6, any -> new ArrayList<>());
    while (rest.hasNext()) {
      var address = rest.next();
      if (!draft.whole().claims().contains(name, address) && rival(address, "").isEmpty()) {
        if (released.applyAsLong(address, draft) == 0) {
          taken.accept(address);
          return address;
        }
        waiting.add(address);
      }
    }
    waiting.removeIf(address -> rival(address, "").isPresent());
    if (!waiting.isEmpty()) {
      var oldest =
          Collections.min(
              waiting, Comparator.comparingLong(address -> released.applyAsLong(address, draft)));
      waiting.remove(oldest);
      taken.accept(oldest);
      return oldest;
    }
    throw CommandFailure.refused(
        "%s has no free %s address in %s"
            .formatted(place, Addresses.version(ipv6), Addresses.text(choices)));
  }

  /** Gives out an address. It must be free when the change ends. */
  public void take(Address address, String holder, Draft draft) {
    taken.accept(address);
    if (!offers(address) && users.apply(address).noneMatch(user -> user.holder.equals(holder))) {
      refuseRival(address, holder, draft);
      throw CommandFailure.refused(
          "%s is not among the addresses of %s: %s"
              .formatted(address, place, Addresses.text(ranges)));
    }
    draft.later(Phase.CHECKS, () -> refuseRival(address, holder, draft));
  }

  public boolean isFree(Address address, String holder) {
    return offers(address) && rival(address, holder).isEmpty();
  }

  /** Whether a resource can keep the address, even if a pool has shrunk. */
  public boolean fits(Address address) {
    return gateways.stream().anyMatch(gateway -> gateway.subnet().contains(address))
        && !isGateway(address);
  }

  private boolean offers(Address address) {
    return ranges.stream().anyMatch(range -> range.contains(address));
  }

  private boolean isGateway(Address address) {
    return gateways.stream().anyMatch(gateway -> gateway.address().equals(address));
  }

  private Optional<String> rival(Address address, String holder) {
    return rival(address, user -> user.holder.equals(holder));
  }

  private Optional<String> rival(Address address, Predicate<User> ignored) {
    return isGateway(address)
        ? Optional.of("the router")
        : users.apply(address).filter(ignored.negate()).findFirst().map(User::text);
  }

  private void refuseRival(Address address, String holder, Draft draft) {
    var rival = rival(address, user -> user.holder.equals(holder) || user.yields.test(draft));
    if (rival.isPresent()) {
      throw CommandFailure.refused(
          Reason.EXISTS, "%s already belongs to %s in %s".formatted(address, rival.get(), place));
    }
  }
}
