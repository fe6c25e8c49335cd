package io.heddle.northbound.view;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.protobuf.Message;
import io.heddle.model.counter.RowCount;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.RowSource;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.PortGroup;
import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The command {@code counters}: access rules with the packets that they decided about.
 *
 * @param silent names of the chassis whose counts are missing
 */
public record CountersView(long revision, List<Rule> rules, List<String> silent) {
  /** By owner and then in the order of evaluation. */
  private static final Comparator<Rule> ORDER =
      Comparator.comparing((Rule rule) -> String.join(" ", rule.owners()))
          .thenComparing(rule -> rule.acl().getDirection())
          .thenComparing(rule -> rule.acl().getOptionsOrDefault("apply-after-lb", "false"))
          .thenComparing(rule -> rule.acl().getTier())
          .thenComparing(rule -> -rule.acl().getPriority())
          .thenComparing(rule -> rule.acl().getMatch())
          .thenComparing(rule -> rule.row().uuid());

  /**
   * An access rule with its counts.
   *
   * @param owners names of the switches that have the rule, and names of port groups after "@"
   */
  public record Rule(Row row, List<String> owners, RowCount count) {
    /**
     * @param rows has the switches and port groups
     */
    public static Rule of(Row row, RowCount count, RowSource rows) {
      var acl = row.as(Acl.class);
      var owners =
          Stream.concat(
              acl.getSwitchesList().stream().map(uuid -> name(LogicalSwitch.class, uuid, rows)),
              acl.getPortGroupsList().stream()
                  .map(uuid -> "@" + name(PortGroup.class, uuid, rows)));
      return new Rule(row, owners.distinct().sorted().toList(), count);
    }

    private static String name(Class<? extends Message> type, String uuid, RowSource rows) {
      return rows.row(type, UUID.fromString(uuid)).map(Row::name).orElse(uuid);
    }

    private Acl acl() {
      return row.as(Acl.class);
    }
  }

  public CountersView {
    rules = rules.stream().sorted(ORDER).toList();
  }

  public String text() {
    var table =
        new TextTable(
            "OWNER",
            "DIRECTION",
            "TIER",
            "PRIORITY",
            "ACTION",
            "PACKETS",
            "BYTES",
            "REPLIES",
            "REPLY BYTES",
            "NAME",
            "MATCH");
    for (var rule : rules) {
      var acl = rule.acl();
      table.add(
          String.join(", ", rule.owners()),
          acl.getDirection(),
          Integer.toString(acl.getTier()),
          Integer.toString(acl.getPriority()),
          acl.getAction(),
          Long.toUnsignedString(rule.count().packets()),
          Long.toUnsignedString(rule.count().bytes()),
          Long.toUnsignedString(rule.count().replyPackets()),
          Long.toUnsignedString(rule.count().replyBytes()),
          acl.getName().isEmpty() ? rule.row().uuid().toString() : acl.getName(),
          acl.getMatch());
    }
    var incomplete = "Incomplete: no answer from " + String.join(", ", silent) + ".";
    return table.textUnlessEmpty() + (silent.isEmpty() ? "" : SafeText.oneLine(incomplete) + "\n");
  }

  public JsonObject json() {
    var array = new JsonArray();
    for (var rule : rules) {
      var object = RowJson.of(rule.row());
      object.add("owners", RowJson.strings(rule.owners()));
      object.addProperty("packets", rule.count().packets());
      object.addProperty("bytes", rule.count().bytes());
      object.addProperty("reply_packets", rule.count().replyPackets());
      object.addProperty("reply_bytes", rule.count().replyBytes());
      array.add(object);
    }
    var answer = new JsonObject();
    answer.addProperty("revision", revision);
    answer.add("rules", array);
    answer.add("silent_chassis", RowJson.strings(silent));
    return answer;
  }
}
