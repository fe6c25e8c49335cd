package io.heddle.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RotationTest {
  @TempDir Path folder;

  @Test
  void successiveNumbersChooseEachElementOnce() {
    var all = IntStream.range(0, 21).boxed().toList();
    var chosen =
        LongStream.range(1003, 1011).boxed().flatMap(n -> Rotation.share(n, all, 8).stream());
    assertEquals(all, chosen.sorted().toList());
    assertEquals(List.of("b"), Rotation.share(5, List.of("a", "b"), 8));
  }

  @Test
  void onlyTheSourcesOfTheProductChangeTheNumber() throws Exception {
    var one = repository("one");
    var other = repository("other");
    write(other, "northbound/src/test/java/ATest.java");
    write(other, "northbound/target/A.class");
    write(other, "docs/page.md");
    assertEquals(number(one, ""), number(other, ""));

    Files.writeString(other.resolve("northbound/src/main/java/A.java"), "changed");
    assertNotEquals(number(one, ""), number(other, ""));
    assertEquals("17", number(other, "017"));
  }

  private Path repository(String name) throws Exception {
    var top = folder.resolve(name);
    Files.createDirectories(top.resolve("it/tools"));
    for (var script : List.of("it/tools/rotation", "it/common.sh")) {
      Files.copy(Path.of("..", script), top.resolve(script), StandardCopyOption.COPY_ATTRIBUTES);
    }
    write(top, "northbound/src/main/java/A.java");
    write(top, "northbound/kubernetes/src/main/java/B.java");
    return top;
  }

  private static void write(Path top, String file) throws Exception {
    Files.createDirectories(top.resolve(file).getParent());
    Files.writeString(top.resolve(file), file);
  }

  private static String number(Path top, String given) throws Exception {
    var builder =
        new ProcessBuilder(top.resolve("it/tools/rotation").toString()).redirectErrorStream(true);
    builder.environment().put("ROTATION", given);
    var process = builder.start();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(0, process.waitFor(), output);
    return output.strip();
  }
}
