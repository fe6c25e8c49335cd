package io.heddle.northbound.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.northbound.access.BearerToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reading a log while it is written and renamed. */
class LogFileTest {
  private static final int BYTES = 1_000;

  @TempDir private Path folder;
  private Path path;
  private LogFile log;

  @BeforeEach
  void prepare() {
    path = folder.resolve("heddle.log");
    log = new LogFile(path, "m1", BYTES);
  }

  private void write(String text) throws IOException {
    Files.writeString(path, text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  /** Renames the file as the logging system does when it is full. */
  private void rename(int number) throws IOException {
    var older = folder.resolve("heddle.log." + number);
    Files.move(path, older);
    Files.setLastModifiedTime(older, FileTime.fromMillis(1_000L * number));
  }

  private List<String> follow(String position) throws IOException {
    var lines = new ArrayList<String>();
    var page = log.read(position, 2);
    lines.addAll(page.lines());
    while (page.more()) {
      page = log.read(page.position(), 2);
      lines.addAll(page.lines());
    }
    return lines;
  }

  @Test
  void followsTheNewestLinesAcrossFiles() throws Exception {
    write("a\nb\nc\n");
    var page = log.read("", 2);
    assertEquals(List.of("b", "c"), page.lines());
    assertFalse(page.more());
    assertEquals(List.of(), log.read(page.position(), 2).lines());

    write("d\nunfin");
    assertEquals(List.of("d"), follow(page.position()));
    write("ished\n");
    rename(1);
    write("e\n");
    rename(2);
    write("f\ng\nh\n");
    assertEquals(List.of("d", "unfinished", "e", "f", "g", "h"), follow(page.position()));
    assertEquals(List.of("e", "f", "g", "h"), log.read("", 9).lines(), "also the file before");
  }

  /** For instance after another member has answered before. */
  @Test
  void unknownPositionBeginsWithTheNewestLines() throws Exception {
    write("a\nb\n");
    var position = log.read("", 1).position();
    for (var unknown : List.of("m2" + position.substring(2), "m1:1:0", position + "00", "x")) {
      assertEquals(List.of("b"), log.read(unknown, 1).lines(), unknown);
    }
  }

  @Test
  void responseIsBounded() throws Exception {
    write("x".repeat(3 * BYTES) + "\n");
    for (int i = 0; i < 500; i++) {
      write("line " + i + "\n");
    }
    var newest = log.read("", 1_000).lines();
    assertEquals("line 499", newest.get(newest.size() - 1));
    assertTrue(String.join("\n", newest).length() <= BYTES);

    var inode = log.read("", 1).position().split(":", -1)[1];
    var lines = follow("m1:" + inode + ":0");
    assertEquals(3 * BYTES, String.join("", lines.subList(0, lines.indexOf("line 0"))).length());
    assertEquals(500, lines.size() - lines.indexOf("line 0"));
  }

  @Test
  void tokensAreHidden() throws Exception {
    var token = BearerToken.generate("ci").text();
    write("headers: [:path: /x, authorization: Bearer " + token + ", te: trailers]\n");
    write("authorization=Basic dXNlcjpwYXNzd29yZA==\nsent " + token + ".\nthe bearer of news\n");
    assertEquals(
        List.of(
            "headers: [:path: /x, authorization: Bearer …, te: trailers]",
            "authorization=Basic …",
            "sent ci.….",
            "the bearer of news"),
        log.read("", 9).lines());
  }

  @Test
  void missingFileIsReported() {
    assertThrows(NoSuchFileException.class, () -> log.read("", 1));
  }
}
