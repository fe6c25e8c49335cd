package io.heddle.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ManualFilesTest {
  @TempDir Path folder;

  @Test
  void aPageMayRunOnlyItsOwnScripts() throws IOException {
    Files.writeString(folder.resolve("index.html"), "<script>alert('Hello, world.');</script>");
    var headers = new ManualFiles(folder).get("").headers();
    assertEquals("text/html; charset=utf-8", headers.get("Content-Type"));
    var policy = headers.get("Content-Security-Policy");
    assertTrue(
        policy.contains("script-src 'self' 'sha256-qznLcsROx4GACP2dm0UCKCzCG+HiZ1guq6ZZDob/Tng=';"),
        policy);
  }

  @Test
  void servesNothingOutsideItsFolder() throws IOException {
    var secret = Files.writeString(folder.resolve("key"), "secret");
    Files.writeString(
        Files.createDirectories(folder.resolve("manual/assets")).resolve("a.js"), "1");
    var manual = new ManualFiles(folder.resolve("manual"));
    assertEquals("1", manual.get("assets/a.js").body().toStringUtf8());
    for (var path : List.of("../key", "assets/../../key", secret.toString(), "assets", "a\0")) {
      assertEquals(404, assertThrows(Refusal.class, () -> manual.get(path), path).status());
    }
  }

  @Test
  void aBuildWithoutTheSiteNamesTheRemedy() {
    var manual = new ManualFiles(folder.resolve("manual"));
    assertTrue(
        assertThrows(Refusal.class, () -> manual.get("")).getMessage().contains("make site"));
  }
}
