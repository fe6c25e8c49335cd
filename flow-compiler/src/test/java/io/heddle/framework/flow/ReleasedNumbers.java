package io.heddle.framework.flow;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.SourceTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The list of the numbers that an upgrade must keep. */
public final class ReleasedNumbers {
  static final Path FILE = SourceTree.path("flow-compiler/src/test/resources/released-numbers.txt");

  private ReleasedNumbers() {}

  /** The numbers of one kind, by name. */
  public static Map<String, Integer> of(String kind) {
    var numbers = new TreeMap<String, Integer>();
    try {
      for (var line : Files.readAllLines(FILE)) {
        var words = List.of(line.split(" ", -1));
        if (words.get(0).equals(kind)) {
          numbers.put(words.get(2), Integer.valueOf(words.get(1)));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    assertTrue(numbers.size() > 1, () -> FILE + " lists no " + kind);
    return numbers;
  }
}
