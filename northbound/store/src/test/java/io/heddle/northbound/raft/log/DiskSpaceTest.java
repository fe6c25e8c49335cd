package io.heddle.northbound.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskSpaceTest {
  @TempDir Path folder;

  @Test
  void aDiskWithoutSpaceForNewFilesIsFull() {
    assertEquals(Optional.empty(), DiskSpace.lack(folder, 1));
    var lack = DiskSpace.lack(folder, Long.MAX_VALUE / DiskSpace.FILES).orElse("");
    assertTrue(lack.startsWith("the disk is full: new log files need "), lack);
    assertTrue(lack.endsWith(" MB are free for " + folder), lack);
    assertEquals(Optional.empty(), DiskSpace.lack(folder.resolve("missing"), 1));
  }
}
