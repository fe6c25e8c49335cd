package io.heddle.manual;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** The product's Java files in all modules. */
public final class Sources {
  /** The folders of the modules with Java code, which are at most two levels below the top. */
  static final List<Path> MODULES =
      folders(new File(".."))
          .flatMap(folder -> Stream.concat(Stream.of(folder), folders(folder)))
          .map(File::toPath)
          .filter(folder -> Files.isDirectory(folder.resolve("src/main/java")))
          .sorted()
          .toList();

  /** A file, with the qualified name of its class. */
  record Source(Path file, String className) {
    String simpleName() {
      return className.substring(className.lastIndexOf('.') + 1);
    }
  }

  /** The classes whose qualified names match, with their nested classes. */
  public static List<Class<?>> classes(String regex) throws IOException, ClassNotFoundException {
    var found = new ArrayList<Class<?>>();
    for (var source : all()) {
      // The libraries of the optional bundle are not on this module's class path.
      if (source.className().matches(regex) && !source.className().contains(".kubernetes.")) {
        var type = Class.forName(source.className(), false, Sources.class.getClassLoader());
        found.add(type);
        found.addAll(List.of(type.getDeclaredClasses()));
      }
    }
    return found;
  }

  static List<Source> all() throws IOException {
    var found = new ArrayList<Source>();
    for (var module : MODULES) {
      var root = module.resolve("src/main/java");
      try (var files = Files.walk(root)) {
        for (var file : files.filter(f -> f.toString().matches(".*/\\w+\\.java")).toList()) {
          var name = root.relativize(file).toString().replace(".java", "").replace('/', '.');
          found.add(new Source(file, name));
        }
      }
    }
    return found;
  }

  private static Stream<File> folders(File parent) {
    return Stream.of(parent.listFiles(file -> file.isDirectory() && !file.isHidden()));
  }

  private Sources() {}
}
