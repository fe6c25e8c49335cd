package io.heddle.it;

import static io.heddle.model.Eventually.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.northbound.access.AccessControl;
import io.heddle.northbound.access.BearerToken;
import io.heddle.northbound.access.Role;
import io.heddle.northbound.client.Heddlectl;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The passwords of BGP peers in the output and the files of heddlectl, with a whole controller. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PasswordsTest {
  private static final String PEER =
      "- {kind: BgpPeer, name: leaf, address: 127.0.0.1, local_as: 65000, enabled: false, password: \"%s\"}";

  private final LabMember.Ports ports = LabMember.Ports.free();
  private Path folder;
  private LabMember controller;
  private String reader;
  private long changed;

  @BeforeAll
  void start(@TempDir Path temporary) throws Exception {
    folder = temporary;
    var token = BearerToken.generate("reader");
    reader = "--token-file=" + Files.writeString(folder.resolve("token"), token.text());
    var roles =
        Files.write(folder.resolve("access"), List.of("admin loopback", token.line(Role.READ)));
    controller =
        new LabMember(
            folder.resolve("data"),
            ports,
            Optional.empty(),
            AccessControl.of(roles),
            Optional.empty());
    run(0, "apply", peer("sesame-1"));
    run(0, "apply", peer("sesame-2"));
    changed = controller.store().snapshot().history.newest();
  }

  @AfterAll
  void stop() throws Exception {
    controller.close();
  }

  private String peer(String password) throws IOException {
    return Files.writeString(folder.resolve("peer.yaml"), PEER.formatted(password)).toString();
  }

  private int run(StringWriter output, String... words) {
    var writer = new PrintWriter(output, true);
    var all = Stream.concat(Stream.of(words), Stream.of("--server", "127.0.0.1:" + ports.grpc()));
    return Heddlectl.run(writer, writer, all.toArray(String[]::new));
  }

  private String run(int expected, String... words) {
    var output = new StringWriter();
    assertEquals(expected, run(output, words), output::toString);
    return output.toString();
  }

  private static void assertHides(String output, String shown) {
    assertTrue(output.contains(shown) && !output.contains("sesame"), output);
  }

  @Test
  void theHistoryAndTheAuditLogHideThemFromAllRoles() {
    assertHides(run(0, "diff", "" + changed), "(hidden)");
    assertHides(run(0, "diff", "" + changed, "--json"), "(hidden)");
    assertHides(run(0, "history", "--json"), "leaf");
    assertHides(run(0, "audit"), "BgpPeer");
    assertHides(run(0, "audit", "--json"), "BgpPeer");
  }

  @Test
  void aReadersWatchHidesThem() throws Exception {
    var output = new StringWriter();
    var watch = new Thread(() -> run(output, "watch", "BgpPeer", "--json", reader));
    watch.start();
    try {
      eventually("the row is printed", () -> output.toString().contains("leaf"));
      assertHides(output.toString(), "(hidden)");
    } finally {
      watch.interrupt();
      watch.join();
    }
  }

  @Test
  void aReadersPlanIsTheSameForEachGuess() throws IOException {
    run(0, "plan", peer("sesame-2"));
    var right = run(7, "plan", peer("sesame-2"), reader);
    assertHides(right, "(hidden)");
    for (var guess : List.of("sesame-1", "x")) {
      // The first line has the revision, which facts may raise.
      assertEquals(
          right.lines().skip(1).toList(),
          run(7, "plan", peer(guess), reader).lines().skip(1).toList());
    }
    run(0, "plan", peer("(hidden)"), reader);
    var saved = folder.resolve("guess.json");
    run(7, "plan", peer("mellon"), reader, "--out", saved.toString());
    assertTrue(Files.readString(saved).contains("mellon"), "the saved plan has the file's value");
  }

  @Test
  void anExportLacksThemAndApplyKeepsThem() throws IOException {
    var file = folder.resolve("rows.json");
    run(0, "export", "--rows", "" + file);
    var exported = Files.readString(file);
    assertHides(exported, "(hidden)");
    run(0, "plan", "" + file);

    Files.writeString(file, exported.replace("65000", "65001"));
    run(0, "apply", "" + file);
    var stored = run(0, "get", "BgpPeer", "leaf");
    assertTrue(stored.contains("65001") && stored.contains("sesame-2"), stored);
    run(0, "apply", peer("sesame-2"));

    Files.writeString(
        file,
        "[{\"kind\": \"BgpPeer\", \"name\": \"new\", \"address\": \"127.0.0.2\", \"local_as\": 1, \"password\": \"(hidden)\"}]");
    assertHides(run(1, "apply", "" + file), "but there is none; write the real value");
  }

  @Test
  void onlyTheirOwnerCanReadFilesWithRows() throws IOException {
    var file = Files.createFile(folder.resolve("out"));
    for (var command :
        List.of(List.of("backup"), List.of("export"), List.of("plan", peer("sesame-2"), "--out"))) {
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
      var output =
          run(0, Stream.concat(command.stream(), Stream.of("" + file)).toArray(String[]::new));
      assertFalse(output.contains("sesame"), output);
      assertEquals(
          "rw-------",
          PosixFilePermissions.toString(Files.getPosixFilePermissions(file)),
          "" + command);
      assertEquals(
          !command.contains("export"),
          Files.readString(file, ISO_8859_1).contains("sesame"),
          "" + command);
    }
  }
}
