package io.heddle.it.simulation;

import com.google.common.collect.Iterables;
import com.google.common.io.Resources;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Edit;
import io.heddle.packets.Edits;
import io.heddle.v1.Operation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;
import java.util.regex.Pattern;

/**
 * The rows of a file in the folder {@code simulation}, which clients keep changing. Each line is a
 * row as in packet files, or their command "set". "{a|b}" is a choice, a leading "?" lets the row
 * be deleted, and "@KIND" is the UUID of the file's first row of that kind.
 */
final class RandomRows {
  private static final Pattern CHOICE = Pattern.compile("\\{([^}]*)}");
  private static final Pattern REFERENCE = Pattern.compile("@(\\w+)");

  private final List<String> lines;
  private final RandomGenerator random;

  RandomRows(String name, RandomGenerator random) {
    this.random = random;
    try {
      this.lines =
          Resources.readLines(
                  Resources.getResource("simulation/" + name + ".rows"), StandardCharsets.UTF_8)
              .stream()
              .filter(line -> !line.startsWith("#"))
              .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<Operation> all(Snapshot rows) {
    return lines.stream().map(line -> write(line, false, rows)).toList();
  }

  Operation change(Snapshot rows) {
    var open = lines.stream().filter(line -> line.startsWith("?") || line.contains("{")).toList();
    var line = open.get(random.nextInt(open.size()));
    return write(line, line.startsWith("?") && random.nextInt(3) == 0, rows);
  }

  private Operation write(String line, boolean delete, Snapshot rows) {
    var text =
        CHOICE
            .matcher(line.replace("? ", ""))
            .replaceAll(choice -> any(choice.group(1).split("\\|", -1)))
            .strip();
    text =
        REFERENCE
            .matcher(text)
            .replaceAll(
                kind -> "" + uuid(Iterables.find(lines, other -> other.startsWith(kind.group(1)))));
    if (line.startsWith("set ")) {
      return Edits.read(rows, text).get(0).get(0);
    }
    var row = Edits.value(text);
    return delete ? Edit.delete(row.getClass(), uuid(line)) : Edit.put(uuid(line), row);
  }

  private String any(String[] choices) {
    return choices[random.nextInt(choices.length)];
  }

  private static UUID uuid(String line) {
    return UUID.nameUUIDFromBytes(line.getBytes(StandardCharsets.UTF_8));
  }
}
