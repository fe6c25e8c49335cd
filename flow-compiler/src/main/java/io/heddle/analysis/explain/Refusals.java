package io.heddle.analysis.explain;

import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.Trace.Decided;
import io.heddle.analysis.trace.Trace.Drop;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.framework.flow.DropCause;
import io.heddle.framework.plan.Decision;
import io.heddle.model.state.Snapshot;
import io.heddle.v1.Acl;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Describes the decisions of access rules and services that refuse packets. */
final class Refusals {
  private static final Set<String> REFUSING = Set.of("drop", "reject");

  private static final Set<DropCause> WITHOUT_BACKEND =
      Set.of(DropCause.NO_BACKEND, DropCause.SERVICE_REFUSES);

  private final Snapshot snapshot;
  private final TracedNetwork network;
  private final Question question;
  private final String what;

  /**
   * @param what the lost packet, for people
   */
  Refusals(Snapshot snapshot, TracedNetwork network, Question question, String what) {
    this.snapshot = snapshot;
    this.network = network;
    this.question = question;
    this.what = what;
  }

  /** The access rule that refused the packet, if one did. */
  Optional<String> by(Trace trace) {
    return trace.decisions().stream()
        .filter(
            decided -> acl(decided).filter(rule -> REFUSING.contains(rule.getAction())).isPresent())
        .reduce((earlier, later) -> later)
        .map(this::refused);
  }

  private String refused(Decided decided) {
    var rule = acl(decided).orElseThrow();
    var verb = rule.getAction().equals("reject") ? "rejected" : "dropped";
    return on(verb, decided.host()) + " by " + name(rule);
  }

  /** As in "the packet is dropped on hv1". */
  String on(String verb, TracedNetwork.Host host) {
    return "%s is %s on %s".formatted(what, verb, host.name());
  }

  /**
   * What the last decision before a drop says.
   *
   * @param request what happened to the packet to which the lost one is the reply
   */
  Optional<String> before(Drop drop, Trace trace, List<Trace> request) {
    return noBackend(drop.host(), trace)
        .or(
            () ->
                last(drop.host(), trace)
                    .flatMap(Decision::refusal)
                    .map(
                        reason -> on("dropped", drop.host()) + ": " + reason + stateless(request)));
  }

  /** What is missing if the packet has met a service without back ends on a host. */
  Optional<String> noBackend(TracedNetwork.Host host, Trace trace) {
    return trace.hops().stream()
        .filter(hop -> hop.host().equals(host))
        .flatMap(Trace.Hop::allSteps)
        .filter(Trace.Looked.class::isInstance)
        .flatMap(step -> ((Trace.Looked) step).hit().flatMap(Trace.Hit::cause).stream())
        .filter(WITHOUT_BACKEND::contains)
        .findFirst()
        .map(
            cause ->
                (isConfigured(trace)
                        ? "no back end of the service %s (%s) works; see heddlectl problems"
                        : "the service %s (%s) has no back end")
                    .formatted(question.to(), question.service()));
  }

  /** Whether the row of the service that a packet was sent to names back ends. */
  private boolean isConfigured(Trace trace) {
    return ServedAddress.find(snapshot, Probe.destination(trace.hops().get(0).packet()))
        .filter(service -> !service.backends(question).isBlank())
        .isPresent();
  }

  /** The last decision on a host. */
  private static Optional<Decision> last(TracedNetwork.Host host, Trace trace) {
    return trace.decisions().stream()
        .filter(decided -> decided.host().equals(host))
        .reduce((earlier, later) -> later)
        .map(Decided::decision);
  }

  /** A stateless rule that accepted the request, so that the reply belongs to no connection. */
  private String stateless(List<Trace> request) {
    return request.stream()
        .flatMap(leg -> leg.decisions().stream())
        .flatMap(decided -> acl(decided).stream())
        .filter(rule -> rule.getAction().equals("allow-stateless"))
        .findFirst()
        .map(rule -> "; %s is stateless, so replies need a rule too".formatted(name(rule)))
        .orElse("");
  }

  private static String name(Acl rule) {
    return rule.getName().isEmpty()
        ? "an ACL without a name (priority %d, match %s)"
            .formatted(rule.getPriority(), rule.getMatch())
        : "ACL %s (priority %d)".formatted(rule.getName(), rule.getPriority());
  }

  private Optional<Acl> acl(Decided decided) {
    return network
        .row(decided)
        .map(row -> row.value())
        .filter(Acl.class::isInstance)
        .map(Acl.class::cast);
  }
}
