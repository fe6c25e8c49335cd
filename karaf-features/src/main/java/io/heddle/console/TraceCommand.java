package io.heddle.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.heddle.analysis.trace.Trace;
import io.heddle.analysis.trace.TraceText;
import io.heddle.analysis.trace.TracedNetwork;
import io.heddle.compiler.CompileLoop;
import io.heddle.compiler.PacketTrace;
import io.heddle.framework.packet.Packet;
import io.heddle.northbound.view.RowJson;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.Completion;
import org.apache.karaf.shell.api.action.Option;
import org.apache.karaf.shell.api.action.lifecycle.Service;

/** {@code heddle:trace}. */
@Service
@Command(
    scope = "heddle",
    name = "trace",
    description = "Traces a packet from a port through the compiled flows",
    detailedDescription = "classpath:trace.txt")
public final class TraceCommand extends QueryCommand {
  private static final long SECONDS = 30;

  @Argument(
      index = 0,
      name = "port",
      description = "The logical port that sends the packet",
      required = true)
  @Completion(PortCompleter.class)
  private String port;

  @Argument(
      index = 1,
      name = "packet",
      description = "In quotes, such as \"eth 0a:01 > 0a:02 ip 10.0.0.1 > 10.0.0.2 icmp echo\"",
      required = true)
  private String packet;

  @Option(
      name = "--ct",
      description =
          "The packet's connection state, such as est,rpl; if repeated, one for each look-up, and"
              + " the last for all others. Default: a new connection",
      multiValued = true)
  private List<String> states = List.of();

  @Argument(
      index = 2,
      name = "options",
      description = "Options, which may also follow the arguments",
      multiValued = true)
  private List<String> trailing = List.of();

  @Override
  List<String> trailing() {
    return trailing;
  }

  @Override
  Answer answer() throws Exception {
    var parsed = Packet.parse(packet);
    try {
      return service(CompileLoop.class)
          .read(network -> describe(PacketTrace.of(network, port, parsed, states)))
          .get(SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IllegalArgumentException asked) {
        throw asked;
      }
      throw e;
    }
  }

  private static Answer describe(PacketTrace traced) {
    var fabric = traced.fabric();
    var trace = traced.trace();
    var delivered = new JsonArray();
    for (var delivery : trace.deliveries()) {
      var described = new JsonObject();
      described.addProperty("chassis", delivery.host().name());
      described.addProperty("interface", delivery.to().name());
      described.addProperty("port", delivery.to().logicalPort());
      described.addProperty("packet", delivery.packet().toString());
      delivered.add(described);
    }
    var dropped = new JsonArray();
    trace.drops().forEach(drop -> dropped.add(TraceText.drop(fabric, drop)));
    var answer = new JsonObject();
    answer.addProperty("revision", traced.revision());
    answer.add("decisions", decisions(fabric, trace));
    answer.add("delivered", delivered);
    answer.add("dropped", dropped);
    var steps = TraceText.of(fabric, trace);
    answer.addProperty("steps", steps);
    var assumptions = new JsonArray();
    var text = new StringBuilder();
    for (var assumption : traced.assumptions()) {
      assumptions.add(assumption);
      text.append("assumed: ").append(assumption).append('\n');
    }
    answer.add("assumptions", assumptions);
    return new Answer(() -> lines(text + steps) + "\n", () -> answer);
  }

  /** What access rules decided, with the row of each rule. */
  private static JsonArray decisions(TracedNetwork fabric, Trace trace) {
    var decisions = new JsonArray();
    for (var decided : trace.decisions()) {
      var described = new JsonObject();
      described.addProperty("chassis", decided.host().name());
      described.addProperty("table", decided.table().toString());
      described.addProperty("answer", decided.decision().answer());
      described.addProperty("text", TraceText.decision(fabric, decided));
      decided
          .decision()
          .row()
          .flatMap(fabric::row)
          .ifPresent(
              row -> {
                described.addProperty("kind", row.kind().name());
                described.add("row", RowJson.of(row));
              });
      decisions.add(described);
    }
    return decisions;
  }
}
