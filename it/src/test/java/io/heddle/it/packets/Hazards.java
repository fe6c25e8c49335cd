package io.heddle.it.packets;

import io.heddle.it.packets.DatapathFlow.Term;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the datapath actions that hang or abort a supported version of Open vSwitch. It reads only
 * what Open vSwitch has made of the flows, so it also works on a datapath or a version that
 * survives them.
 */
final class Hazards {
  static final String HANG =
      "a meter precedes a nested action, which hangs ovs-vswitchd before its commit 5c4d60671c56";
  static final String ABORT =
      "a translation changes nothing, which aborts the userspace datapath before commit 1116459b3";

  /** Before these and outputs, ovs-vswitchd passes the meters that it holds to the datapath. */
  private static final Pattern NEEDS_DATAPATH =
      Pattern.compile("\\d+|ct|recirc|userspace|tnl_push|tnl_pop|lb_output");

  private static final Pattern GROUP_ADDRESS = Pattern.compile(".[13579bdf]:.*");
  private static final Pattern TARGET =
      Pattern.compile("(?:\\[(.*)]|([\\d.]+)|([\\p{XDigit}:]+))(?::(\\d+)(?:-(\\d+))?)?");

  private final Set<String> found = new LinkedHashSet<>();

  private Hazards() {}

  /**
   * Returns the hazards of a flow.
   *
   * @param userspace whether the flow is meant for the userspace datapath
   */
  static List<String> of(DatapathFlow flow, boolean userspace) {
    var hazards = new Hazards();
    if (flow.slow() || isMulticast(flow.key())) {
      hazards.holdsMeter(flow.actions(), false);
    }
    if (userspace && !isIcmpError(flow.key())) {
      var ends = new HashMap<String, String>();
      write(flow.key(), ends);
      hazards.translate(flow.actions(), ends);
    }
    return List.copyOf(hazards.found);
  }

  /**
   * ovs-vswitchd also executes the actions of a flood with more than netdev_max_backlog outputs,
   * and of IGMP and MLD packets that pass a provider bridge with snooping. The tests have neither.
   */
  private static boolean isMulticast(Term key) {
    return key.part("eth").flatMap(eth -> eth.value("dst")).stream()
        .anyMatch(GROUP_ADDRESS.asMatchPredicate());
  }

  /**
   * ovs-vswitchd holds a meter until an action needs the datapath. It then searches from the meter
   * to that action, but does not descend into lists (dpif_execute_helper_cb).
   *
   * @param outside whether it holds a meter from outside this list
   * @return whether it holds a meter from this list at the end
   */
  private boolean holdsMeter(Term list, boolean outside) {
    boolean holds = false;
    for (var action : list.parts()) {
      if (action.name().equals("meter")) {
        holds = true;
      } else if (NEEDS_DATAPATH.matcher(action.name()).matches()) {
        if (outside) {
          found.add(HANG);
        }
        holds = false;
      }
      boolean before = outside || holds;
      for (var nested : lists(action)) {
        holds |= holdsMeter(nested, before);
      }
    }
    return holds;
  }

  private static List<Term> lists(Term action) {
    return switch (action.name()) {
      case "clone" -> List.of(action);
      case "sample", "check_pkt_len" ->
          Stream.of("actions", "gt", "le").flatMap(name -> action.part(name).stream()).toList();
      default -> List.of();
    };
  }

  /** Errors belong to existing connections, and never begin one. */
  private static boolean isIcmpError(Term key) {
    return key.part("icmp").flatMap(icmp -> icmp.value("type")).stream()
            .anyMatch(Set.of("3", "4", "5", "11", "12")::contains)
        || key.part("icmpv6").flatMap(icmp -> icmp.value("type")).stream()
            .anyMatch(type -> Integer.parseInt(type) < 128);
  }

  /**
   * A connection has a second entry for its translated direction. If both entries are equal, a
   * packet finds the wrong one after the connection has expired (conn_update_state).
   *
   * @param ends the packet's addresses and ports before the list
   */
  private void translate(Term list, Map<String, String> ends) {
    for (var action : list.parts()) {
      if (action.name().equals("set")) {
        write(action, ends);
      } else if (action.name().equals("ct") && action.part("nat").isPresent()) {
        if (action.part("commit").isPresent()
            && changesNothing(action.part("nat").orElseThrow(), ends)) {
          found.add(ABORT);
        }
        ends.clear();
      }
      lists(action).forEach(nested -> translate(nested, new HashMap<>(ends)));
    }
  }

  private static void write(Term headers, Map<String, String> ends) {
    for (var header : headers.parts()) {
      for (var end : List.of("src", "dst")) {
        if (header.name().matches("ipv[46]")) {
          header.value(end).ifPresent(address -> ends.put(end, address));
        } else if (header.name().matches("tcp|udp")) {
          header.value(end).ifPresent(port -> ends.put(end + " port", port));
        }
      }
    }
  }

  private static boolean changesNothing(Term nat, Map<String, String> ends) {
    var end = nat.value("src").isPresent() ? "src" : "dst";
    if (nat.value(end).isEmpty()) {
      return true;
    }
    var target = TARGET.matcher(nat.value(end).orElseThrow());
    if (!target.matches()) {
      throw new IllegalArgumentException("unknown translation " + nat.text());
    }
    var addresses = new ArrayList<String>();
    Stream.of(1, 2, 3).map(target::group).forEach(addresses::add);
    var port = ends.get(end + " port");
    return ends.containsKey(end)
        && addresses.contains(ends.get(end))
        && (port == null
            || target.group(4) == null
            || isWithin(port, target.group(4), target.group(target.group(5) == null ? 4 : 5)));
  }

  private static boolean isWithin(String port, String first, String last) {
    int number = Integer.parseInt(port);
    return Integer.parseInt(first) <= number && number <= Integer.parseInt(last);
  }
}
