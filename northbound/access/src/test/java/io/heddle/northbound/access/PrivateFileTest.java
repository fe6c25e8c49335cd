package io.heddle.northbound.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PrivateFileTest {
  @TempDir private Path folder;
  private Path file;

  @BeforeEach
  void createAnOpenFile() throws IOException {
    file = Files.writeString(folder.resolve("backup"), "old");
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-rw-rw-"));
  }

  /** Of all files in the folder, sorted. */
  private List<String> modes() throws IOException {
    var modes = new ArrayList<String>();
    try (var files = Files.list(folder)) {
      for (var each : files.toList()) {
        modes.add(PosixFilePermissions.toString(Files.getPosixFilePermissions(each)));
      }
    }
    return modes.stream().sorted().toList();
  }

  @Test
  void onlyTheOwnerCanEverReadTheNewContent() throws IOException {
    try (var reader = Files.newInputStream(file)) {
      PrivateFile.write(
          file,
          out -> {
            assertEquals(List.of("rw-------", "rw-rw-rw-"), modes());
            out.write("sesame".getBytes(StandardCharsets.UTF_8));
          });
      assertEquals("old", new String(reader.readAllBytes(), StandardCharsets.UTF_8));
    }
    assertEquals(List.of("rw-------"), modes());
    assertEquals("sesame", Files.readString(file));
  }

  @Test
  void aFailureLeavesOnlyTheOldFile() throws IOException {
    assertThrows(
        IOException.class,
        () ->
            PrivateFile.write(
                file,
                out -> {
                  out.write(new byte[100_000]);
                  throw new IOException("the disk is full");
                }));
    assertEquals(List.of("rw-rw-rw-"), modes());
    assertEquals("old", Files.readString(file));
  }
}
