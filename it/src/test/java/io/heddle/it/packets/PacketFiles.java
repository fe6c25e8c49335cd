package io.heddle.it.packets;

import static io.heddle.packets.Script.name;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.model.Rotation;
import io.heddle.packets.Script;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.function.ThrowingConsumer;

/**
 * The data files of the packet tests. {@code -Dpackets.files=acl,nat} chooses the files whose names
 * begin so.
 */
public final class PacketFiles {
  private static final Path FOLDER = Path.of("..", "flow-compiler").resolve(Script.FOLDER);

  private PacketFiles() {}

  /**
   * Returns the chosen files.
   *
   * @param usual beginnings of names, separated by commas, for runs without the property
   */
  public static List<Path> named(String usual) throws IOException {
    var all = Script.all(FOLDER);
    return Stream.of(System.getProperty("packets.files", usual).split(",", -1))
        .flatMap(
            name -> {
              var found = all.stream().filter(file -> name(file).startsWith(name)).toList();
              assertFalse(found.isEmpty(), "no packet file begins with " + name);
              return found.stream();
            })
        .distinct()
        .toList();
  }

  /**
   * Returns the chosen files, or else the usual ones and a rotating sample of the others.
   *
   * @param candidates the files from which the sample takes one of so many
   */
  public static List<Path> withSample(String test, String usual, List<Path> candidates, int oneOf)
      throws IOException {
    var files = named(usual);
    if (areChosen()) {
      return files;
    }
    var others = candidates.stream().filter(file -> !files.contains(file)).toList();
    return Stream.concat(files.stream(), Rotation.share(test, others, oneOf).stream()).toList();
  }

  /** Makes a test of each file. */
  public static Stream<DynamicTest> tests(List<Path> files, ThrowingConsumer<Script> test) {
    return files.stream()
        .map(file -> DynamicTest.dynamicTest(name(file), () -> test.accept(Script.read(file))));
  }

  /** Returns whether {@code -Dpackets.files} chooses the files. */
  public static boolean areChosen() {
    return System.getProperty("packets.files") != null;
  }
}
