package io.heddle.it.compare;

import static io.heddle.it.compare.Trait.ACLS;
import static io.heddle.it.compare.Trait.ADDED_ROUTE;
import static io.heddle.it.compare.Trait.BACK_END_OUTSIDE;
import static io.heddle.it.compare.Trait.BEHIND_SWITCH;
import static io.heddle.it.compare.Trait.BRIDGED;
import static io.heddle.it.compare.Trait.CLIENT_ADDED_ROUTE;
import static io.heddle.it.compare.Trait.CLIENT_BACK_END;
import static io.heddle.it.compare.Trait.CLIENT_DISTRIBUTED;
import static io.heddle.it.compare.Trait.CLIENT_FLOATING;
import static io.heddle.it.compare.Trait.CLIENT_SNAT;
import static io.heddle.it.compare.Trait.CLIENT_VLAN;
import static io.heddle.it.compare.Trait.FORCES_SOURCE;
import static io.heddle.it.compare.Trait.FROM_ITSELF;
import static io.heddle.it.compare.Trait.FROM_OTHER_TENANT;
import static io.heddle.it.compare.Trait.FROM_PROVIDER_VM;
import static io.heddle.it.compare.Trait.FROM_SAME_SWITCH;
import static io.heddle.it.compare.Trait.FROM_SAME_TENANT;
import static io.heddle.it.compare.Trait.GATEWAY_ABSENT;
import static io.heddle.it.compare.Trait.GATEWAY_PORT;
import static io.heddle.it.compare.Trait.GATEWAY_ROUTER;
import static io.heddle.it.compare.Trait.KEEPS_SOURCE;
import static io.heddle.it.compare.Trait.NO_GATEWAY;
import static io.heddle.it.compare.Trait.PEER_ON_OTHER_CHASSIS;
import static io.heddle.it.compare.Trait.REROUTED;
import static io.heddle.it.compare.Trait.REROUTED_OUT;
import static io.heddle.it.compare.Trait.RESIDENT;
import static io.heddle.it.compare.Trait.ROUTED;
import static io.heddle.it.compare.Trait.SERVER_DISTRIBUTED;
import static io.heddle.it.compare.Trait.SERVER_FLOATING;
import static io.heddle.it.compare.Trait.SERVER_SNAT;
import static io.heddle.it.compare.Trait.SERVICE_OF_ROUTER;
import static io.heddle.it.compare.Trait.SERVICE_OF_SWITCH;
import static io.heddle.it.compare.Trait.SHARED_ADDRESS;
import static io.heddle.it.compare.Trait.TO_DNAT;
import static io.heddle.it.compare.Trait.TO_FLOATING;
import static io.heddle.it.compare.Trait.TO_PROVIDER_VM;
import static io.heddle.it.compare.Trait.TO_SERVICE;
import static io.heddle.it.compare.Trait.TO_VM;
import static io.heddle.it.compare.Trait.TWO_PROVIDERS;

import io.heddle.framework.flow.Family;
import io.heddle.it.compare.Conversation.Arrival;
import io.heddle.it.compare.Conversation.Course;
import io.heddle.it.compare.Difference.Incident;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The differences from OVN that have a reason, which {@code compare/differences.txt} states. Only
 * those of {@link #LOSSES} excuse a conversation that succeeds in OVN and fails in Heddle.
 */
enum KnownDifferences {
  RECIRCULATION_LIMIT(d -> d.incidents().contains(Incident.RECIRCULATION_LIMIT) && endsEarlier(d)),
  REQUESTS_FROM_HOSTS(
      d ->
          d.incidents().contains(Incident.ASKED_AS_HOST)
              && has(d, FROM_OTHER_TENANT)
              && endsEarlier(d)),
  FLOATING_BACK_ENDS(
      d ->
          has(d, CLIENT_DISTRIBUTED)
              && has(d, CLIENT_BACK_END)
              && (!has(d, FROM_SAME_TENANT) || has(d, BACK_END_OUTSIDE, TO_DNAT, TO_FLOATING))),
  FLOODED_ROUTERS(
      d ->
          has(d, NO_GATEWAY)
              && d.expected().arrivals().stream()
                  .distinct()
                  .toList()
                  .equals(d.heddle().arrivals())),
  SERVICES_FROM_INSIDE(
      d ->
          has(d, SERVICE_OF_ROUTER)
              && has(d, GATEWAY_PORT)
              && has(d, FROM_SAME_TENANT)
              && !d.succeedsInOvn()),
  UNCERTAIN_BACK_ENDS(
      d ->
          has(d, SERVICE_OF_ROUTER)
              && has(d, GATEWAY_PORT)
              && has(d, FROM_SAME_TENANT)
              && has(d, BACK_END_OUTSIDE)
              && has(d, SHARED_ADDRESS, REROUTED, TWO_PROVIDERS)),
  CLIENTS_BESIDE_BACK_ENDS(
      d ->
          has(d, SERVICE_OF_ROUTER)
              && !d.succeedsInOvn()
              && (has(d, FROM_SAME_SWITCH, BACK_END_OUTSIDE)
                  || returnsToClientsNetwork(d)
                  || isSentOut(d))
              && (receivers(d.expected()).equals(receivers(d.heddle()))
                  // An ACL that admits the client need not admit the router.
                  || (has(d, ACLS) && d.heddle().arrivals().isEmpty()))),
  RESIDENT_PORTS(d -> has(d, RESIDENT) && has(d, CLIENT_DISTRIBUTED, SERVER_DISTRIBUTED)),
  OWN_EXTERNAL_ADDRESSES(
      d ->
          has(d, TO_FLOATING, TO_DNAT)
              && has(d, GATEWAY_PORT)
              && has(d, FROM_SAME_TENANT)
              && !d.succeedsInOvn()),
  BRIDGED_TO_VMS(
      d -> has(d, BRIDGED) && has(d, TO_PROVIDER_VM, FROM_PROVIDER_VM, BACK_END_OUTSIDE)),
  BRIDGED_BY_ADDED_ROUTES(
      d -> has(d, BRIDGED) && has(d, ADDED_ROUTE) && has(d, FROM_OTHER_TENANT) && !sameRequests(d)),
  REPLIES_INTO_VLANS(
      d ->
          has(d, CLIENT_VLAN)
              && has(d, ACLS)
              && sameRequests(d)
              && d.expected().arrivals().equals(d.expected().requests())
              && d.succeedsInHeddle()),
  UNRESOLVED_SERVICES(
      d ->
          has(d, TO_SERVICE)
              && has(d, ADDED_ROUTE)
              && has(d, ROUTED)
              && has(d, FROM_OTHER_TENANT, BEHIND_SWITCH)
              && d.expected().arrivals().isEmpty()),
  ADDED_IPV6_ROUTES(
      d ->
          has(d, ADDED_ROUTE)
              && has(d, FROM_OTHER_TENANT, BEHIND_SWITCH)
              && Subnet.family(d.conversation().request().source()) == Family.IPV6),
  REPLIES_BY_ADDED_IPV6_ROUTES(
      d ->
          has(d, ADDED_ROUTE, CLIENT_ADDED_ROUTE)
              && has(d, FROM_OTHER_TENANT, BEHIND_SWITCH)
              && Subnet.family(d.conversation().request().source()) == Family.IPV6
              && has(d, CLIENT_SNAT, CLIENT_FLOATING)
              && has(d, TO_SERVICE, TO_FLOATING, TO_DNAT)
              && sameRequests(d)),
  TRANSLATED_REPLIES(
      d -> translated(d) && sameRequests(d) && !d.succeedsInOvn() && answersInHeddle(d)),
  UNSOLICITED_REPLIES(
      d ->
          has(d, SERVER_SNAT, SERVER_FLOATING)
              && sameRequests(d)
              && !d.succeedsInOvn()
              && d.heddle().arrivals().equals(d.heddle().requests())),
  DISTANT_PEERS(d -> has(d, PEER_ON_OTHER_CHASSIS) && has(d, FROM_OTHER_TENANT) && endsEarlier(d)),
  UNTRANSLATED_HAIRPINS(
      d ->
          d.round() > 0
              && has(d, FROM_ITSELF)
              && has(d, SERVICE_OF_SWITCH)
              && d.succeedsInHeddle()
              && !d.expected().requests().isEmpty()
              && d.expected().requests().stream()
                  .map(Arrival::datagram)
                  .allMatch(request -> request.source().equals(request.destination()))),
  ROUTES_BY_TWO_PORTS(
      d ->
          has(d, ADDED_ROUTE)
              && has(d, TWO_PROVIDERS)
              && has(d, FROM_OTHER_TENANT)
              && receivers(d.expected()).equals(receivers(d.heddle()))),
  RESIDENT_WITHOUT_GATEWAY(
      d -> has(d, RESIDENT) && has(d, GATEWAY_ABSENT) && d.heddle().arrivals().isEmpty()),
  REPLIES_BY_ANOTHER_PORT(
      d ->
          has(d, FROM_OTHER_TENANT)
              && has(d, TO_VM)
              && has(d, CLIENT_SNAT, CLIENT_FLOATING)
              && has(d, SERVER_SNAT, SERVER_FLOATING)
              && sameRequests(d)
              && d.heddle().arrivals().equals(d.heddle().requests())),
  SKIPPED_IPV6_SNAT(d -> has(d, KEEPS_SOURCE) && has(d, GATEWAY_ROUTER) && hasOtherIpv6Source(d)),
  UNFORCED_IPV6_SNAT(
      d -> has(d, FORCES_SOURCE) && has(d, SERVICE_OF_ROUTER) && hasOtherIpv6Source(d)),
  REROUTED_FLOATING(
      d ->
          has(d, TO_FLOATING)
              && has(d, SERVER_DISTRIBUTED)
              && isSentOut(d)
              && d.expected().arrivals().isEmpty()),
  ADDED_ROUTE_WITHOUT_GATEWAY(
      d ->
          has(d, ADDED_ROUTE)
              && has(d, GATEWAY_ABSENT)
              && has(d, FROM_OTHER_TENANT)
              && d.expected().arrivals().isEmpty());

  /** The reasons for which a conversation may succeed in OVN alone. */
  private static final Set<KnownDifferences> LOSSES =
      EnumSet.of(REPLIES_BY_ANOTHER_PORT, REPLIES_BY_ADDED_IPV6_ROUTES, SKIPPED_IPV6_SNAT);

  private final Predicate<Difference> condition;

  KnownDifferences(Predicate<Difference> condition) {
    this.condition = condition;
  }

  static Optional<KnownDifferences> reason(Difference difference) {
    boolean loss = difference.succeedsInOvn() && !difference.succeedsInHeddle();
    return Stream.of(values())
        .filter(known -> !loss || LOSSES.contains(known))
        .filter(known -> !difference.reordered())
        .filter(known -> known.condition.test(difference))
        .findFirst();
  }

  /** Whether the conversation has any of these traits. */
  private static boolean has(Difference difference, Trait... any) {
    return Stream.of(any).anyMatch(difference.conversation().traits()::contains);
  }

  private static boolean hasOtherIpv6Source(Difference d) {
    return has(d, CLIENT_SNAT, CLIENT_FLOATING)
        && Subnet.family(d.conversation().request().source()) == Family.IPV6
        && receivers(d.expected()).equals(receivers(d.heddle()))
        && !sameRequests(d);
  }

  /** Whether a policy has led the request to a provider's router, which does not answer it. */
  private static boolean isSentOut(Difference d) {
    return has(d, REROUTED_OUT)
        && d.heddle().arrivals().size() == 1
        && d.heddle().arrivals().get(0).machine().startsWith("x");
  }

  private static boolean translated(Difference d) {
    return has(d, TO_SERVICE, TO_FLOATING, TO_DNAT)
        || has(d, CLIENT_SNAT, CLIENT_FLOATING, SERVER_SNAT, SERVER_FLOATING);
  }

  /**
   * Whether a route has led the request back into that network, from the router's address there.
   */
  private static boolean returnsToClientsNetwork(Difference difference) {
    var client = difference.conversation().client();
    return difference.heddle().requests().stream()
        .map(arrival -> arrival.datagram().source())
        .anyMatch(
            ip -> !client.addresses().contains(ip) && client.nextHop(ip).equals(Optional.of(ip)));
  }

  /**
   * Whether the one reply comes from the request's destination, even if routes lead it to another
   * machine.
   */
  private static boolean answersInHeddle(Difference difference) {
    var replies =
        difference.heddle().arrivals().stream().map(Arrival::datagram).filter(Datagram::reply);
    var answer = difference.conversation().request().answer();
    return replies
        .map(
            reply ->
                reply.source().equals(answer.source()) && reply.sourcePort() == answer.sourcePort())
        .toList()
        .equals(List.of(true));
  }

  /** Whether OVN does what Heddle does until it loses a packet. */
  private static boolean endsEarlier(Difference difference) {
    return difference.heddle().arrivals().containsAll(difference.expected().arrivals());
  }

  private static boolean sameRequests(Difference difference) {
    return difference.expected().requests().equals(difference.heddle().requests());
  }

  private static List<String> receivers(Course course) {
    return course.requests().stream().map(Arrival::machine).toList();
  }
}
