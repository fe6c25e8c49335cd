package io.heddle.console;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;

/**
 * The commands in heddlectl's jar. They have their own class loader, and are loaded by their first
 * use, so they cost a controller nothing at its start. The methods are those of {@code
 * io.heddle.northbound.client.console.ConsoleCommands}.
 */
public final class CommandLibrary implements AutoCloseable {
  private static final String COMMANDS = "io.heddle.northbound.client.console.ConsoleCommands";

  private final Path jar;
  private final Path data;
  private URLClassLoader loader;

  /**
   * @param data the member's data folder
   */
  public CommandLibrary(Path jar, Path data) {
    this.jar = jar;
    this.data = data;
  }

  /** Starts a command, which a cancellation interrupts. The result is its exit code. */
  FutureTask<Object> run(
      String user,
      Path directory,
      boolean terminal,
      List<String> words,
      PrintWriter out,
      PrintWriter err)
      throws IOException {
    return start("run", data, user, directory, terminal, words, out, err);
  }

  /** The result is the list of the possible values of the last word. */
  FutureTask<Object> complete(String user, Path directory, List<String> words) throws IOException {
    return start("complete", data, user, directory, words);
  }

  @Override
  public synchronized void close() throws IOException {
    if (loader != null) {
      loader.close();
    }
  }

  /** The libraries find their parts through the thread's class loader, and keep caches there. */
  private FutureTask<Object> start(String name, Object... arguments) throws IOException {
    var classes = loader();
    var task = new FutureTask<>(() -> call(classes.loadClass(COMMANDS), name, arguments));
    var thread = Thread.ofPlatform().name("console-command").daemon().unstarted(task);
    thread.setContextClassLoader(classes);
    thread.start();
    return task;
  }

  private static Object call(Class<?> commands, String name, Object[] arguments)
      throws ReflectiveOperationException {
    for (var method : commands.getMethods()) {
      if (method.getName().equals(name)) {
        return method.invoke(null, arguments);
      }
    }
    throw new NoSuchMethodException(name);
  }

  private synchronized ClassLoader loader() throws IOException {
    if (loader == null) {
      var urls = new URL[] {jar.toUri().toURL()};
      loader = new URLClassLoader("heddlectl", urls, ClassLoader.getPlatformClassLoader());
    }
    return loader;
  }
}
