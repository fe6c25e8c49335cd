package io.heddle.it.lab;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/** A machine of the lab for a controller, with a network namespace and a disk of its own. */
public record Machine(Lab lab, String name) {
  private static final int BLOCK = 1 << 20;

  /** The address at which hosts, other machines and the test reach it. */
  public String address() {
    return lab.call("address", name).strip();
  }

  /** The folder of its disk. */
  public Path disk() {
    return Path.of(lab.call("disk", name).strip());
  }

  /**
   * The start of a command line that runs a program on this machine, without a process in between.
   */
  public List<String> inside() {
    return lab.inside(name);
  }

  /** Drops all packets from the other machine, or accepts them again. */
  public void deafTo(Machine other, boolean deaf) {
    lab.deaf(name, other.name, deaf);
  }

  /** Plugs its cable in, or pulls it. */
  public void cable(boolean plugged) {
    lab.call("link", name, "management", plugged ? "up" : "down");
  }

  /** Limits its programs to a part of one processor, if they started after {@link #unthrottle}. */
  public void throttle(int percent) {
    lab.call("throttle", name, "" + percent);
  }

  /** Gives its programs all the processor time that they need. */
  public void unthrottle() {
    lab.call("throttle", name, "off");
  }

  /** Fills its disk until at most this many bytes are free. */
  public void fillDisk(int left) {
    var block = ByteBuffer.allocate(BLOCK);
    var file = filler();
    try (var filler = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      var store = Files.getFileStore(file);
      for (long room = store.getUsableSpace(); room > left; room = store.getUsableSpace()) {
        block.clear().limit((int) Math.min(BLOCK, room - left));
        filler.write(block);
      }
    } catch (IOException full) {
      // The disk is full, as intended: a program has written in the meantime.
    }
  }

  /** Frees the space again. */
  public void freeDisk() {
    try {
      Files.deleteIfExists(filler());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path filler() {
    return disk().resolve("filler");
  }
}
