package io.heddle.model.schema;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.heddle.model.GeneratedPage;
import io.heddle.model.SourceTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** docs/rows.md describes each kind of row, with the comments and options of rows.proto. */
class RowsPageTest {
  private static final Path PROTO =
      SourceTree.path("logical-model/src/main/proto/heddle/v1/rows.proto");
  private static final Pattern MESSAGE = Pattern.compile("message (\\w+) .*");
  private static final Pattern FIELD = Pattern.compile("  \\w[\\w<>,. ]* (\\w+) = \\d+.*");

  private final GeneratedPage page = new GeneratedPage("Rows", "logical-model, RowsPageTest");

  /** By "Kind" and "Kind.field". Compiled descriptors have no comments. */
  private final Map<String, String> comments = new HashMap<>();

  @Test
  void pageIsUpToDate() throws IOException {
    readComments();
    page.paragraph(
        """
        All kinds of row and their fields, as [files for heddlectl and the API](api.md) name them. Write a reference to another
        row as its name or UUID. [ovn.md](ovn.md) compares the columns
        with OVN's, and [limits.md](limits.md) has the sizes.
        """);
    section("Rows that you write", false);
    section("Rows that Heddle writes", true);
    page.check("rows.md");
  }

  private void section(String heading, boolean observed) {
    var kinds =
        Schema.rows().kinds().stream()
            .filter(kind -> kind.observed() == observed)
            .sorted(Comparator.comparing(Kind::name))
            .toList();
    page.heading(heading);
    page.paragraph(kinds.stream().map(kind -> link(kind.name())).collect(Collectors.joining(", ")));
    for (var kind : kinds) {
      page.subheading(kind.name());
      page.paragraph(about(kind));
      page.columns("field", "type", "meaning");
      for (var column : kind.columns()) {
        page.row("`" + column.name() + "`", type(column), meaning(kind, column));
      }
    }
  }

  private String about(Kind kind) {
    var options = kind.options();
    var text = new ArrayList<>(List.of(comment(kind.name())));
    if (options.getWithoutEffect()) {
      text.add("**Stored without effect.**");
    }
    options
        .getUniqueList()
        .forEach(key -> text.add("Unique: `" + key.replace(",", "` with `") + "`."));
    if (!options.getOvnTable().isEmpty()) {
      text.add("In OVN: `" + options.getOvnTable() + "`.");
    }
    return String.join(" ", text);
  }

  private static String type(Column column) {
    if (column.isMap()) {
      var entry = column.field().getMessageType().getFields();
      return "map of " + type(entry.get(0)) + " to " + type(entry.get(1));
    }
    var type = column.references().map(RowsPageTest::link).orElseGet(() -> type(column.field()));
    return column.isRepeated() ? "list of " + type : type + (column.required() ? ", required" : "");
  }

  private static String type(FieldDescriptor field) {
    return field.getType().name().toLowerCase(Locale.ROOT);
  }

  private String meaning(Kind kind, Column column) {
    var comment = comment(kind.name() + "." + column.name());
    var otherKeys = new ArrayList<String>();
    for (var key : column.options().getKeysList()) {
      if (!comment.contains(key)) {
        otherKeys.add(key);
      }
      // Each key of a map begins a line.
      comment =
          comment.replaceAll(
              "(?:^|<br>|(?<=[.:;]) )(" + Pattern.quote(key) + ")(?=[:,])", "<br>`$1`");
    }
    var text = new ArrayList<>(List.of(comment.replaceFirst("^<br>", "")));
    if (comment.isEmpty() && column.name().equals("external_ids")) {
      text.add("Any keys and values of clients.");
    }
    if (!otherKeys.isEmpty()) {
      text.add((comment.isEmpty() ? "Keys: " : "Further keys: ") + values(otherKeys));
    }
    if (!column.oneOf().isEmpty()) {
      text.add((column.isMap() ? "Keys: " : "Values: ") + values(column.oneOf()));
    }
    if (column.options().hasAtLeast()) {
      text.add("At least " + column.atLeast() + ".");
    }
    if (column.options().getAtMost() != 0) {
      text.add("At most " + column.atMost() + ".");
    }
    if (column.references().isPresent()) {
      text.add(
          switch (column.onDelete()) {
            case CASCADE ->
                column.isOwner() && (column.isRepeated() || kind.owners().size() > 1)
                    ? "This row is deleted with its last parent."
                    : "This row is deleted with that one.";
            case REMOVE -> "Deleting that row removes the reference.";
            default -> "The reference prevents the deletion of that row.";
          });
    }
    if (column.observed() || column.allotted()) {
      text.add("Heddle writes it.");
    } else if (column.allocated().isPresent()) {
      text.add("Heddle allocates it.");
    }
    if (column.withoutEffect()) {
      text.add("**Stored without effect.**");
    }
    return String.join(comment.contains("<br>") ? "<br>" : " ", text).strip();
  }

  private static String values(List<String> values) {
    return values.stream()
        .map(value -> value.isEmpty() ? "empty" : "`" + value + "`")
        .collect(Collectors.joining(", ", "", "."));
  }

  private static String link(String kind) {
    return "[" + kind + "](#" + kind.toLowerCase(Locale.ROOT) + ")";
  }

  /** A line that is indented by two spaces begins an item, and two more spaces end its name. */
  private String comment(String name) {
    assertTrue(comments.containsKey(name), name + " is not declared in " + PROTO);
    return GeneratedPage.escaped(comments.get(name))
        .replaceAll("\n  (\\S.*?) {2,}", "<br>$1: ")
        .replaceAll("\n  (?=\\S)", "<br>")
        .replaceAll("\\s+", " ")
        .strip();
  }

  private void readComments() throws IOException {
    var kind = "";
    var comment = new StringBuilder();
    for (var line : Files.readAllLines(PROTO)) {
      if (line.strip().startsWith("//")) {
        comment.append(line.replaceFirst(" *// ?", "\n"));
        continue;
      }
      var message = MESSAGE.matcher(line);
      var field = FIELD.matcher(line);
      if (message.matches()) {
        kind = message.group(1);
        comments.put(kind, comment.toString());
      } else if (field.matches()) {
        comments.put(kind + "." + field.group(1), comment.toString());
      }
      comment.setLength(0);
    }
  }
}
