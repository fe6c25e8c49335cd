package io.heddle.packets;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.SourceTree;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.function.Supplier;
import javax.tools.ToolProvider;

/** The compiler with an addition to one source file, in a class loader of its own. */
final class ChangedSource implements AutoCloseable {
  private static final Path SOURCES = SourceTree.path("flow-compiler/src/main/java");

  private final URLClassLoader loader;

  /**
   * @param place the text of the source after which the addition is inserted
   * @param folder an empty folder for the changed class
   */
  ChangedSource(Class<?> type, String place, String addition, Path folder) throws IOException {
    var source = Files.readString(SOURCES.resolve(type.getName().replace('.', '/') + ".java"));
    assertTrue(source.contains(place), "the addition has no place");
    var changed = folder.resolve(type.getSimpleName() + ".java");
    Files.writeString(changed, source.replace(place, place + addition));
    var path = System.getProperty("java.class.path");
    String[] options = {
      "-proc:none", "-classpath", path, "-d", folder.toString(), changed.toString()
    };
    assertEquals(0, ToolProvider.getSystemJavaCompiler().run(null, null, null, options));
    var urls = new ArrayList<URL>();
    urls.add(folder.toUri().toURL());
    for (var entry : path.split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    loader = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
  }

  /** The counterpart of a class in the changed compiler. */
  Class<?> load(Class<?> type) throws ClassNotFoundException {
    return loader.loadClass(type.getName());
  }

  /** Runs a public supplier in the changed compiler. */
  Object result(Class<? extends Supplier<?>> type) throws ReflectiveOperationException {
    return ((Supplier<?>) load(type).getConstructor().newInstance()).get();
  }

  @Override
  public void close() throws IOException {
    loader.close();
  }
}
