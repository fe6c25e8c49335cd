package io.heddle.northbound.client;

import com.google.protobuf.Message;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.state.RevisionJump;
import io.heddle.northbound.client.argument.KindParameter;
import io.heddle.northbound.client.argument.Subcommand;
import io.heddle.northbound.client.text.RowText;
import io.heddle.northbound.rowfile.KindNames;
import io.heddle.v1.api.RowChange;
import io.heddle.v1.api.WatchEvent;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Prints every change when it is committed. */
@Command(
    name = "watch",
    description =
        "Prints the existing rows (=) and then every change: new (+), changed (~), deleted (-).")
final class WatchCommand extends Subcommand {

  @Parameters(
      arity = "0..*",
      paramLabel = "KIND",
      completionCandidates = KindParameter.class,
      description = "only rows of these kinds: ${COMPLETION-CANDIDATES}")
  private List<String> kinds = List.of();

  @Option(
      names = "--from",
      paramLabel = "REVISION",
      defaultValue = "0",
      description = "only changes after this revision")
  private long from;

  @Option(
      names = "--revisions",
      paramLabel = "COUNT",
      description =
          "stop after this many complete revisions, including the snapshot; a recovery skips many")
  private long revisions = Long.MAX_VALUE;

  @Option(names = "--json", description = "print one event per line, as JSON")
  private boolean json;

  @Override
  public Integer call() {
    var names = kinds.stream().map(this::kind).toList();
    try (var client = connect()) {
      var events = client.northbound().watch(from, names);
      long known = from;
      for (long printed = 0; printed < revisions; ) {
        var event = events.next();
        print(event);
        boolean resumed =
            event.getType() == WatchEvent.Type.CHANGES && event.getChangesCount() == 0;
        if (event.getComplete() && !resumed) {
          printed += count(known, event);
          known = event.getRevision();
        }
      }
    }
    return 0;
  }

  /**
   * The snapshot after a recovery stands for all the revisions that it skips. The awaited ones are
   * lost, and a quiet cluster makes no others.
   */
  private static long count(long known, WatchEvent event) {
    return known > 0 && RevisionJump.mayLieBetween(known, event.getRevision())
        ? event.getRevision() - known
        : 1;
  }

  /** A converter's error would be reported as an unexpected argument, without the reason. */
  private String kind(String typed) {
    return KindNames.named(typed)
        .map(Kind::name)
        .orElseThrow(() -> usageError(KindNames.unknown(typed)));
  }

  private void print(WatchEvent event) {
    if (json) {
      out().println(RowText.json(event));
    } else {
      event.getChangesList().forEach(change -> out().println(text(event, change)));
    }
    out().flush();
  }

  private static String text(WatchEvent event, RowChange change) {
    var row = change.hasAfter() ? change.getAfter() : change.getBefore();
    var line =
        Long.toUnsignedString(event.getRevision())
            + " "
            + sign(event, change)
            + " "
            + change.getKind()
            + " "
            + RowText.name(row);
    return RowText.safe(
        change.hasBefore() && change.hasAfter() ? line + differences(change) : line);
  }

  private static String sign(WatchEvent event, RowChange change) {
    if (event.getType() == WatchEvent.Type.SNAPSHOT) {
      return "=";
    }
    if (change.hasBefore() && change.hasAfter()) {
      return "~";
    }
    return change.hasAfter() ? "+" : "-";
  }

  private static String differences(RowChange change) {
    var before = RowText.value(change.getBefore());
    var after = RowText.value(change.getAfter());
    return RowText.kind(change.getAfter()).columns().stream()
        .filter(c -> !same(c, before, after))
        .map(c -> " " + c.name() + "=" + RowText.field(c, after, java.util.Map.of()))
        .collect(Collectors.joining());
  }

  private static boolean same(Column column, Message before, Message after) {
    var field = column.field();
    return before.getField(field).equals(after.getField(field))
        && (!field.hasPresence() || before.hasField(field) == after.hasField(field));
  }
}
