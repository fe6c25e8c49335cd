package io.heddle.distribution;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each jar of the distribution is started, or has a class that Heddle's code leads to. */
class UnusedJarsIT {
  private static final Pattern TYPE = Pattern.compile("L([^;<]+)[;<]");
  private static final Pattern NATIVE =
      Pattern.compile("^META-INF/native/lib(\\w+)_(?:x86|aarch)_64\\.so$");

  private record ClassFile(String jar, byte[] bytes) {
    /** The texts of the constant pool (JVMS 4.4), which has the names of all used classes. */
    List<String> texts() {
      var texts = new ArrayList<String>();
      var pool = ByteBuffer.wrap(bytes).position(8);
      for (int left = pool.getChar() - 1; left > 0; left--) {
        int tag = pool.get();
        int length =
            switch (tag) {
              case 1 -> pool.getChar();
              case 5, 6 -> 8;
              case 7, 8, 16, 19, 20 -> 2;
              case 15 -> 3;
              default -> 4;
            };
        if (tag == 1) {
          texts.add(new String(bytes, pool.position(), length, ISO_8859_1));
        } else if (length == 8) {
          left--;
        }
        pool.position(pool.position() + length);
      }
      return texts;
    }
  }

  private final Map<String, ClassFile> classes = new HashMap<>();
  private final Set<String> unused = new TreeSet<>();

  /** For each jar with a native library, the name by which classes load it. */
  private final Map<String, String> nativeLibraries = new HashMap<>();

  static List<Path> bundles() throws IOException {
    return jars("system/io/heddle");
  }

  @ParameterizedTest
  @MethodSource("bundles")
  void embeddedLibrariesAreUsed(Path bundle) throws IOException {
    try (var input = new BufferedInputStream(Files.newInputStream(bundle))) {
      read(bundle.toString(), input);
    }
    var names = new ArrayDeque<>(classes.keySet());
    names.removeIf(name -> !name.startsWith("io/heddle/"));
    var seen = new HashSet<String>();
    while (!names.isEmpty() && !unused.isEmpty()) {
      var reached = classes.remove(names.removeLast());
      if (reached != null) {
        unused.remove(reached.jar());
        for (var text : reached.texts()) {
          if (seen.add(text)) {
            // Libraries also load classes by their names with dots.
            names.add(text.replace('.', '/') + ".class");
            TYPE.matcher(text).results().forEach(type -> names.add(type.group(1) + ".class"));
          }
        }
      }
    }
    unused.removeIf(jar -> seen.contains(nativeLibraries.get(jar)));
    assertEquals(Set.of(), unused);
  }

  @Test
  void theContainerStartsAllBundles() throws IOException {
    var started = Files.readString(Instance.HOME.resolve("etc/startup.properties"));
    assertEquals(
        List.of(),
        jars("system").stream()
            .map(jar -> jar.getFileName().toString())
            .filter(name -> !started.contains("/" + name))
            // The launcher loads these.
            .filter(name -> !name.matches("(org.apache.felix.framework|AmazonCorretto\\w+)-.*"))
            .toList());
  }

  private static List<Path> jars(String folder) throws IOException {
    try (var tree = Files.walk(Instance.HOME.resolve(folder))) {
      var jars = tree.filter(file -> file.toString().endsWith(".jar")).toList();
      assertNotEquals(List.of(), jars);
      return jars;
    }
  }

  private void read(String jar, InputStream input) throws IOException {
    unused.add(jar);
    var zip = new ZipInputStream(input);
    for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
      if (entry.getName().endsWith(".jar")) {
        read(entry.getName(), new BufferedInputStream(zip));
      } else if (entry.getName().endsWith(".class")) {
        classes.put(entry.getName(), new ClassFile(jar, zip.readAllBytes()));
      } else {
        NATIVE
            .matcher(entry.getName())
            .results()
            .forEach(library -> nativeLibraries.put(jar, library.group(1)));
      }
    }
  }
}
