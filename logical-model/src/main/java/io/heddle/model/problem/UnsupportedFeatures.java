package io.heddle.model.problem;

import com.google.protobuf.Message;
import io.heddle.model.schema.Column;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Reports features that have no effect yet. All rows with the same feature share one problem,
 * because most rows of a network created by OpenStack have some. The class follows the commits. Not
 * thread-safe.
 */
final class UnsupportedFeatures {
  /**
   * An unsupported feature of a kind of row.
   *
   * @param what a field, an entry of one as {@code options[KEY]}, or empty for the row as a whole
   */
  private record Matter(Kind kind, String what) {
    private Optional<Column> column() {
      return kind.columns().stream().filter(column -> column.name().equals(what)).findFirst();
    }

    Impact impact() {
      boolean protects =
          column()
              .map(column -> column.options().getProtects())
              .orElseGet(() -> what.isEmpty() && kind.options().getProtects());
      return protects ? Impact.SECURITY : Impact.DEGRADED;
    }

    /** Returns the message for users. */
    String message() {
      if (what.isEmpty()) {
        var said = kind.options().getNotYet();
        return said.isEmpty() ? KEPT : said;
      }
      var said = column().map(column -> column.options().getNotYet()).orElseGet(this::entry);
      return said.isEmpty() ? what + " " + KEPT : what + ": " + said;
    }

    /** Returns the message for one entry of a map. */
    private String entry() {
      int bracket = what.indexOf('[');
      return kind.column(what.substring(0, bracket))
          .missing(what.substring(bracket + 1, what.length() - 1))
          .map(why -> "no effect: " + why)
          .orElse("");
    }
  }

  /** Maximum number of features in the log; each is logged once. */
  static final int LOGGED = 100;

  private static final String KEPT = "is kept, but has no effect yet";

  /** Many of these settings come from OpenStack or Kubernetes, which would write them again. */
  private static final String REMEDY = "; remove it if you set it yourself";

  private static final String PROTECT = "; protect this traffic by other means";

  /** Number of rows with each feature. */
  private final Map<Matter, Integer> rows = new LinkedHashMap<>();

  /**
   * One row with each feature; missing if that row was deleted and no other has been needed since.
   */
  private final Map<Matter, UUID> examples = new HashMap<>();

  /** All features since the start, and problems for those that are not in the log yet. */
  private final Set<Matter> known = new HashSet<>();

  private final List<Problem> unlogged = new ArrayList<>();

  /** Processes a change, and returns whether the problems may have changed. */
  boolean follow(Change change) {
    var before = change.before().map(UnsupportedFeatures::of).orElse(Set.of());
    var after = change.after().map(UnsupportedFeatures::of).orElse(Set.of());
    if (before.isEmpty() && after.isEmpty()) {
      return false;
    }
    boolean renamed = change.changesName();
    for (var what : before) {
      if (!after.contains(what)) {
        var matter = new Matter(change.kind(), what);
        rows.computeIfPresent(matter, (m, count) -> count > 1 ? count - 1 : null);
        examples.remove(matter, change.uuid());
      }
    }
    for (var what : after) {
      if (!before.contains(what)) {
        var matter = new Matter(change.kind(), what);
        rows.merge(matter, 1, Integer::sum);
        examples.putIfAbsent(matter, change.uuid());
        if (known.size() < LOGGED && known.add(matter)) {
          unlogged.add(problem(change.after().orElseThrow(), matter, 0));
        }
      }
    }
    return renamed || !before.equals(after);
  }

  /** Returns one problem for each feature that appeared for the first time since the last call. */
  List<Problem> unlogged() {
    var news = List.copyOf(unlogged);
    unlogged.clear();
    return news;
  }

  /** Returns at most {@code most} problems; the most severe come first. */
  List<Problem> list(Snapshot snapshot, int most) {
    var problems = new ArrayList<Problem>();
    for (var impact : List.of(Impact.SECURITY, Impact.DEGRADED)) {
      for (var entry : rows.entrySet()) {
        var matter = entry.getKey();
        if (matter.impact() == impact && problems.size() < most) {
          example(snapshot, matter)
              .ifPresent(row -> problems.add(problem(row, matter, entry.getValue() - 1)));
        }
      }
    }
    return problems;
  }

  /** Returns the unsupported features of one row. */
  static List<Problem> problems(Row row) {
    return of(row).stream().map(what -> problem(row, new Matter(row.kind(), what), 0)).toList();
  }

  private static Problem problem(Row row, Matter matter, int others) {
    var remedy = matter.impact() == Impact.SECURITY ? PROTECT : REMEDY;
    var message = matter.message() + remedy + likewise(others);
    return RowProblems.problem(row, message, matter.impact());
  }

  /** Returns the end of a message that applies to further rows. */
  static String likewise(int others) {
    return switch (others) {
      case 0 -> "";
      case 1 -> "; this applies to 1 other row too";
      default -> "; this applies to " + others + " other rows too";
    };
  }

  private Optional<Row> example(Snapshot snapshot, Matter matter) {
    return Optional.ofNullable(examples.get(matter))
        .flatMap(uuid -> snapshot.row(matter.kind(), uuid))
        .or(() -> another(snapshot, matter));
  }

  private Optional<Row> another(Snapshot snapshot, Matter matter) {
    var found =
        snapshot.rows(matter.kind()).values().stream()
            .filter(row -> of(row).contains(matter.what()))
            .findFirst();
    found.ifPresent(row -> examples.put(matter, row.uuid()));
    return found;
  }

  private static Set<String> of(Row row) {
    if (row.kind().options().getWithoutEffect()) {
      return Set.of("");
    }
    Set<String> found = Set.of();
    for (var column : row.kind().columns()) {
      if (column.perhapsWithoutEffect() && !column.isDefault(row.value())) {
        found = found.isEmpty() ? new LinkedHashSet<>() : found;
        add(column, row, found);
      }
    }
    return found;
  }

  private static void add(Column column, Row row, Set<String> found) {
    if (column.withoutEffect()) {
      found.add(column.name());
      return;
    }
    for (var entry : column.elements(row.value())) {
      var message = (Message) entry;
      var key = message.getField(message.getDescriptorForType().findFieldByName("key"));
      var value = message.getField(message.getDescriptorForType().findFieldByName("value"));
      if (column.lacksEffect(key.toString(), value.toString())) {
        found.add(column.name() + "[" + key + "]");
      }
    }
  }
}
