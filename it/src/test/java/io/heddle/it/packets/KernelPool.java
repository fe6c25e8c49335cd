package io.heddle.it.packets;

import com.google.common.io.MoreFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** The switches of one emulated machine. */
final class KernelPool implements TestSwitch.Pool<KernelSwitch>, AutoCloseable {
  private final Path folder = Files.createTempDirectory("heddle-kernel-");
  private final EmulatedMachine machine = new EmulatedMachine(folder);
  private final List<KernelSwitch> all = new CopyOnWriteArrayList<>();
  private final List<KernelSwitch> taken = new ArrayList<>();
  private final List<String> faults = new ArrayList<>();

  KernelPool() throws IOException {
    Runtime.getRuntime().addShutdownHook(new Thread(() -> all.forEach(KernelSwitch::kill)));
  }

  /** Takes switches in the same order each time, so that most of their ports can stay. */
  @Override
  public KernelSwitch take() {
    var free = all.stream().filter(one -> !taken.contains(one)).findFirst().orElseGet(this::start);
    taken.add(free);
    return free;
  }

  private KernelSwitch start() {
    int number = all.size() + 1;
    try {
      all.add(new KernelSwitch(machine, folder.resolve(String.valueOf(number)), number));
      return all.get(number - 1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void give(KernelSwitch unused) {
    try {
      faults.addAll(unused.end());
    } catch (IllegalStateException e) {
      throw new IllegalStateException(unused.log() + machine.run("dmesg | tail -n 40"), e);
    }
    taken.remove(unused);
  }

  /** Returns the faults of the switches that were given back since the last call. */
  List<String> faults() {
    var found = List.copyOf(faults);
    faults.clear();
    return found;
  }

  @Override
  public void close() throws IOException {
    all.forEach(KernelSwitch::kill);
    machine.close();
    MoreFiles.deleteRecursively(folder);
  }
}
