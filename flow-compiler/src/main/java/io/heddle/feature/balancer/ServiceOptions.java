package io.heddle.feature.balancer;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.feature.balancer.Services.Frontend;
import io.heddle.framework.flow.Family;
import io.heddle.framework.rule.Templates;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.v1.LoadBalancer;
import java.util.List;
import java.util.Set;

/**
 * Options of a load balancer that apply to each of its services.
 *
 * @param rejects whether clients get an answer if a service has no back end
 * @param reports whether clients of OVN_Southbound then get an event
 * @param affinity for how many seconds after the beginning of a connection a client stays with its
 *     back end; 0 if it does not
 * @param flushes whether the connections with a back end end when it is removed
 * @param moves whether UDP and SCTP connections leave a back end that gets no new ones
 * @param keepsSource whether routers keep the client's address although {@code lb_force_snat_ip}
 *     asks for another one
 * @param stateless whether routers with several gateway ports translate without connection tracking
 */
public record ServiceOptions(
    boolean rejects,
    boolean reports,
    int affinity,
    boolean flushes,
    boolean moves,
    boolean keepsSource,
    boolean stateless,
    SelectionFields selection) {
  private static final String RESPONDER = "neighbor_responder";
  private static final Set<String> RESPONDERS = Set.of("reachable", "all", "none");
  private static final String AFFINITY = "affinity_timeout";
  private static final int LONGEST_AFFINITY = 0xffff;

  /** The same options for a service that has back ends, but none that can be used. */
  ServiceOptions silent() {
    return new ServiceOptions(
        false, false, affinity, flushes, moves, keepsSource, stateless, selection);
  }

  /** Whether all load balancers report services without back ends, as in older versions of OVN. */
  private record AllReport() implements Query<Boolean> {
    @Override
    public Boolean answer(Reads network) {
      return GlobalOptions.isTrue("controller_event", false, network);
    }
  }

  /**
   * Returns for which addresses routers reply to hosts that ask for them: "reachable", "all" or
   * "none" (ovn-nb(5), Load_Balancer, {@code neighbor_responder}).
   */
  public static String responder(LoadBalancer row) {
    var text = row.getOptionsOrDefault(RESPONDER, "");
    boolean template = Templates.is(row);
    boolean valid = RESPONDERS.contains(text) && !(template && text.equals("reachable"));
    return valid ? text : template ? "none" : "reachable";
  }

  private static void checkResponder(LoadBalancer row, List<String> faults) {
    var text = row.getOptionsOrDefault(RESPONDER, responder(row));
    if (!text.equals(responder(row))) {
      faults.add(
          "options:"
              + RESPONDER
              + (Templates.is(row)
                  ? " has no effect: templates support only all and none"
                  : " has no effect: it is neither reachable nor all nor none")
              + "; set one of them");
    }
  }

  /** Reads the options of a row, and adds to the faults what cannot be used. */
  static ServiceOptions of(
      LoadBalancer row, Set<Frontend> services, Reads network, List<String> faults) {
    checkResponder(row, faults);
    boolean rejects = isTrue(row, "reject");
    var selection = new SelectionFields(Set.copyOf(row.getSelectionFieldsList()));
    services.stream()
        .map(service -> Family.of(service.endpoint().ip()))
        .distinct()
        .forEach(family -> selection.fault(family).ifPresent(faults::add));
    return new ServiceOptions(
        rejects,
        !rejects && (isTrue(row, "event") || network.ask(new AllReport())),
        affinity(row.getOptionsOrDefault(AFFINITY, "0"), faults),
        isTrue(row, "ct_flush"),
        !row.getOptionsOrDefault("ct_flush", "").equalsIgnoreCase("false"),
        isTrue(row, "skip_snat"),
        isTrue(row, "use_stateless_nat"),
        selection);
  }

  private static boolean isTrue(LoadBalancer row, String option) {
    return row.getOptionsOrDefault(option, "").equalsIgnoreCase("true");
  }

  private static int affinity(String text, List<String> faults) {
    if (!text.matches("\\d{1,9}")) {
      faults.add("options:" + AFFINITY + " is not a number of seconds; set one");
      return 0;
    }
    int seconds = Integer.parseInt(text);
    if (seconds > LONGEST_AFFINITY) {
      faults.add(
          "options:" + AFFINITY + " is limited to " + LONGEST_AFFINITY + " seconds; decrease it");
    }
    return Math.min(seconds, LONGEST_AFFINITY);
  }
}
