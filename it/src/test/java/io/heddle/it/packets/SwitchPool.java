package io.heddle.it.packets;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;

/** Switches that are started once and reused after they are cleared. */
public final class SwitchPool implements TestSwitch.Pool<DummySwitch>, AutoCloseable {
  private final DummySwitch.Version version;
  private final Path folder;
  private final List<DummySwitch> all = new ArrayList<>();
  private final Deque<DummySwitch> free = new ArrayDeque<>();

  /** Creates a pool and starts this number of switches in parallel. */
  public SwitchPool(int size) throws IOException {
    this(size, DummySwitch.Version.INSTALLED);
  }

  /** The same with another version than the installed one. */
  public SwitchPool(int size, DummySwitch.Version version) throws IOException {
    this.version = version;
    // Outside the build folder, because the path of a Unix socket must be short.
    this.folder = Files.createTempDirectory("heddle-packets-");
    all.addAll(IntStream.rangeClosed(1, size).parallel().mapToObj(this::start).toList());
    free.addAll(all);
    // A test run that is interrupted must not leave daemons behind.
    Runtime.getRuntime().addShutdownHook(new Thread(() -> all.forEach(DummySwitch::kill)));
  }

  private DummySwitch start(int number) {
    try {
      return new DummySwitch(folder.resolve(String.valueOf(number)), number, version);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public DummySwitch take() {
    if (free.isEmpty()) {
      var more = start(all.size() + 1);
      all.add(more);
      free.add(more);
    }
    return free.removeFirst();
  }

  @Override
  public void give(DummySwitch unused) {
    unused.end();
    free.addLast(unused);
  }

  @Override
  public void close() throws IOException {
    for (var one : all) {
      one.close();
    }
    MoreFiles.deleteRecursively(folder);
  }
}
