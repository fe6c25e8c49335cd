package io.heddle.analysis.trace;

import io.heddle.analysis.trace.Trace.Changed;
import io.heddle.analysis.trace.Trace.Clashed;
import io.heddle.analysis.trace.Trace.Copied;
import io.heddle.analysis.trace.Trace.Decided;
import io.heddle.analysis.trace.Trace.Delivered;
import io.heddle.analysis.trace.Trace.Drop;
import io.heddle.analysis.trace.Trace.Exhausted;
import io.heddle.analysis.trace.Trace.Expired;
import io.heddle.analysis.trace.Trace.Handover;
import io.heddle.analysis.trace.Trace.Hop;
import io.heddle.analysis.trace.Trace.LearnedFlow;
import io.heddle.analysis.trace.Trace.Looked;
import io.heddle.analysis.trace.Trace.Lost;
import io.heddle.analysis.trace.Trace.Punted;
import io.heddle.analysis.trace.Trace.Resubmitted;
import io.heddle.analysis.trace.Trace.Step;
import io.heddle.analysis.trace.Trace.Suppressed;
import io.heddle.analysis.trace.Trace.Tracked;
import io.heddle.analysis.trace.Trace.Tunnelled;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Formats a trace for people: one paragraph per host, one line per step, and at the end the
 * decisions and the result.
 */
public final class TraceText {
  private static final String INDENT = "  ";

  private final TracedNetwork fabric;
  private final StringBuilder out = new StringBuilder();

  /** Where the text of each step begins. */
  private final List<Integer> begins = new ArrayList<>();

  private TraceText(TracedNetwork fabric) {
    this.fabric = fabric;
  }

  public static String of(TracedNetwork fabric, Trace trace) {
    var text = new TraceText(fabric);
    trace.hops().forEach(text::hop);
    trace.decisions().forEach(decided -> text.line("", decision(fabric, decided)));
    text.line("", verdict(fabric, trace));
    return text.out.toString();
  }

  /** The lines of each step on one host, in the order of {@link Hop#allSteps}. */
  public static List<List<String>> steps(TracedNetwork fabric, Hop hop) {
    var text = new TraceText(fabric);
    text.steps("", hop.steps(), hop);
    text.begins.add(text.out.length());
    return IntStream.range(1, text.begins.size())
        .mapToObj(i -> text.out.substring(text.begins.get(i - 1), text.begins.get(i)))
        .map(lines -> lines.lines().toList())
        .toList();
  }

  /**
   * Where the packet left the network and what the controller got, and if it did not leave the
   * network, where and why it was dropped; one line each.
   */
  public static String verdict(TracedNetwork fabric, Trace trace) {
    var deliveries = trace.deliveries();
    var dropped = trace.delivered() ? List.<Drop>of() : trace.drops();
    return Stream.of(
            deliveries.stream()
                .map(d -> d.host().name() + " " + d.to().shown() + ": " + d.packet()),
            trace.departures().stream().map(sent -> departure(fabric, sent)),
            trace.handovers().stream().map(TraceText::handover),
            dropped.stream().map(d -> drop(fabric, d)).distinct())
        .flatMap(lines -> lines)
        .collect(Collectors.joining("\n"));
  }

  /**
   * For example {@code hv2 SWITCH_OUT_FILTER: access rule web (allow-related, to-lport, tier 0,
   * priority 1001)}.
   */
  public static String decision(TracedNetwork fabric, Decided decided) {
    return decided.host().name()
        + (" " + decided.table())
        + (": " + DecisionText.of(fabric, decided));
  }

  /** A decision without its place, for example {@code access rule web (…)}. */
  public static String reason(TracedNetwork fabric, Decided decided) {
    return DecisionText.of(fabric, decided);
  }

  /** For example {@code hv1 to remote ovn2, VNI 3, port 1 to 2: eth …}. */
  public static String departure(TracedNetwork fabric, Tunnelled sent) {
    return "%s to remote %s, VNI %d, port %d to %d: %s"
        .formatted(
            fabric.host(sent.from()).name(),
            fabric.host(sent.tunnel().chassis()).name(),
            sent.key(),
            sent.inport(),
            sent.outport(),
            sent.packet());
  }

  /** For example {@code hv1 to controller ICMPV4_TIME_EXCEEDED: eth …}. */
  public static String handover(Handover handover) {
    return handover.host().name()
        + (" to controller " + handover.why().note())
        + (": " + handover.packet());
  }

  /** For example {@code dropped at hv1 SWITCH_IN_ADMISSION by SwitchPipeline/once}. */
  public static String drop(TracedNetwork fabric, Drop drop) {
    return "dropped at "
        + drop.host().name()
        + drop.table().map(t -> " " + t).orElse("")
        + drop.by().map(k -> " by " + fabric.describe(k)).orElse("")
        + (drop.why().isEmpty() ? "" : " (" + drop.why() + ")");
  }

  /** A host and the destination of one of its ports, for example {@code hv1 p1}. */
  private static String at(TracedNetwork.Host host, int ofport) {
    if (ofport == Tracer.CONTROLLER) {
      return host.name() + " from the controller";
    }
    var wire = host.wires().get(ofport);
    return host.name()
        + " "
        + (wire instanceof TracedNetwork.Wire.Interface i ? i.shown() : "port " + ofport);
  }

  private void hop(Hop hop) {
    var from =
        hop.tunnel()
            .map(
                t ->
                    hop.host().name()
                        + (" by " + t.tunnel().type() + " from " + fabric.host(t.from()).name())
                        + (", tun_id=0x" + Long.toHexString(t.key()))
                        + (", tun_metadata0=0x" + Long.toHexString(t.ports())))
            .orElseGet(() -> at(hop.host(), hop.ofport()));
    var port = hop.ofport() == Tracer.CONTROLLER ? "" : ", in_port=" + hop.ofport();
    line("", from + port + ": " + hop.packet());
    steps(INDENT, hop.steps(), hop);
    hop.failure().ifPresent(why -> line(INDENT, "dropped: " + why));
  }

  private void steps(String indent, List<Step> steps, Hop hop) {
    for (var step : steps) {
      begins.add(out.length());
      if (step instanceof Looked looked) {
        line(indent, looked(looked));
        looked.conflicts().forEach(r -> line(indent, "AMBIGUOUS with " + r));
      } else if (step instanceof Changed changed) {
        line(indent + INDENT, changed.action().toString());
      } else if (step instanceof Resubmitted inner) {
        line(indent + INDENT, "resubmit " + inner.table());
        steps(indent + INDENT + INDENT, inner.steps(), hop);
      } else if (step instanceof Copied inner) {
        line(indent + INDENT, "with a copy");
        steps(indent + INDENT + INDENT, inner.steps(), hop);
      } else if (step instanceof Tracked tracked) {
        line(indent + INDENT, tracked.action() + " finds " + tracked.connection());
        steps(indent + INDENT + INDENT, tracked.steps(), hop);
      } else if (step instanceof Exhausted) {
        line(indent, "dropped: " + Exhausted.WHY);
      } else if (step instanceof Clashed clashed) {
        line(indent + INDENT, clashed.action() + " drops the packet: " + Clashed.WHY);
      } else if (step instanceof LearnedFlow learned) {
        line(indent + INDENT, "learn " + learned.entry());
      } else if (step instanceof Delivered delivered) {
        line(indent + INDENT, "output to " + hop.host().name() + " " + delivered.to().shown());
      } else if (step instanceof Tunnelled sent) {
        line(indent + INDENT, sent(sent));
      } else if (step instanceof Suppressed suppressed) {
        line(
            indent + INDENT,
            "no output to port " + suppressed.ofport() + ": it arrived from that port");
      } else if (step instanceof Punted punted) {
        line(indent + INDENT, "to controller " + punted.why().note());
      } else if (step instanceof Trace.Captured) {
        line(indent + INDENT, "to a capture");
      } else if (step instanceof Expired) {
        line(indent + INDENT, "dec_ttl: its TTL has expired");
      } else if (step instanceof Lost lost) {
        line(indent + INDENT, "output to port " + lost.ofport() + ", which does not exist");
      }
    }
  }

  private String looked(Looked looked) {
    return looked.table()
        + looked
            .hit()
            .map(h -> " " + h.key().priority() + " " + h.key().match() + "  # " + origin(h))
            .orElse(" no flow matched" + registers(looked.registers()));
  }

  private String origin(Trace.Hit hit) {
    return (hit.key().table().learned() ? "learned by " : "") + fabric.describe(hit.origin());
  }

  private static String registers(Map<Field, Bits> registers) {
    return new TreeMap<>(registers)
        .entrySet().stream()
            .map(e -> e.getKey() + "=" + e.getValue())
            .collect(Collectors.joining(",", " ", ""));
  }

  private String sent(Tunnelled sent) {
    var to = fabric.host(sent.tunnel().chassis()).name();
    return "output by " + sent.tunnel().type() + " to " + to;
  }

  private void line(String indent, String text) {
    out.append(indent).append(text).append('\n');
  }
}
