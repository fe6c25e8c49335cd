package io.heddle.it;

import java.io.PrintWriter;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;

/**
 * The command {@code heddlectl}. The bundle of {@code northbound} leaves it out, because it is a
 * program of its own, so its classes come from the folder of that module.
 */
public final class Heddlectl {
  private static final Path CLASSES = Path.of("../northbound/target/classes/");
  private static final Method RUN = load();

  private Heddlectl() {}

  private static Method load() {
    try {
      var loader =
          new URLClassLoader(new URL[] {CLASSES.toUri().toURL()}, Heddlectl.class.getClassLoader());
      return loader
          .loadClass("io.heddle.northbound.client.Heddlectl")
          .getMethod("run", PrintWriter.class, PrintWriter.class, String[].class);
    } catch (MalformedURLException | ReflectiveOperationException e) {
      throw new LinkageError(CLASSES + " lacks heddlectl", e);
    }
  }

  /** Runs the command with these arguments and returns its exit status. */
  public static int run(PrintWriter out, PrintWriter errors, String... arguments) {
    try {
      return (int) RUN.invoke(null, out, errors, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
