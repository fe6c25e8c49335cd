package io.heddle.northbound.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.client.HeddleClient;
import io.heddle.model.Needs;
import io.heddle.model.SourceTree;
import io.heddle.model.Thorough;
import io.heddle.v1.ResourceChange;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the programs of programs.md as an invited client. Their time limits run in real time. */
class ClientProgramsIT extends EnrolmentFixture {
  private static final Path JAVA = Path.of(System.getProperty("java.home"));

  private Path client;

  @BeforeEach
  void join() throws Exception {
    Needs.programs("curl", "openssl");
    client = top.resolve(".config/heddle");
    succeed(invite("client", "app", "write").getCommand() + " --timer no --folder=" + client);
  }

  @Test
  void pythonCreatesANetworkAndWatchesIt() throws Exception {
    Needs.programs("python3");
    Files.writeString(top.resolve("watch_ports.py"), block("python", 0));
    assertWatches("from-python", block("sh", 2).replace("192.0.2.11:9655", server()));
  }

  @Test
  @Thorough
  void javaCreatesANetworkAndWatchesIt() throws Exception {
    Files.writeString(top.resolve("WatchPorts.java"), block("java", 0));
    Files.writeString(top.resolve("options"), "-cp " + System.getProperty("java.class.path"));
    assertWatches(
        "from-java",
        "java -XX:TieredStopAtLevel=1 --sun-misc-unsafe-memory-access=allow @options WatchPorts.java "
            + client);
  }

  /** It builds the last commit, and downloads all plugins and libraries. */
  @Test
  @Tag("long")
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void javaGetsTheClientFromACloneAndAnEmptyRepository() throws Exception {
    Needs.programs("git", "mvn");
    succeed(block("sh", 0));
    // Maven fetches the plugin of Karaf to read the POM of the distribution, but builds no bundle.
    assertFalse(Files.exists(top.resolve("repository/io/heddle/karaf-features")));
    Files.writeString(top.resolve("pom.xml"), block("xml", 0));
    var sources = Files.createDirectories(top.resolve("src/main/java"));
    Files.writeString(sources.resolve("WatchPorts.java"), block("java", 0));
    var lines = block("sh", 1).lines().toList();
    succeed(lines.getFirst());
    try (var jars = Files.list(top.resolve("target/dependency"))) {
      var expected =
          "(heddle-client|logical-model|northbound-messages|grpc|netty|proto|guava|gson|snakeyaml|perfmark|failureaccess|listenablefuture|jspecify|jsr305|.*annotations).*";
      assertEquals(
          List.of(), jars.filter(jar -> !jar.getFileName().toString().matches(expected)).toList());
    }
    assertWatches("from-java", lines.getLast());
  }

  private void assertWatches(String network, String command) throws Exception {
    var program = shell("exec " + command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
    try (var other = HeddleClient.invited(client)) {
      var lines = program.inputReader();
      assertNext(lines, "the network exists at revision \\d+");
      var change = ResourceChange.newBuilder();
      change.addResourcesBuilder().getPortBuilder().setName("vm7").setNetwork(network);
      other.resources().change(change.build());
      assertNext(lines, "vm7 has \\[.* 10\\.[78]\\.0\\.\\d+'?]");
      other.resources().change(change.setAction(ResourceChange.Action.DELETE).build());
      assertNext(lines, "vm7 is deleted");
    } finally {
      program.destroyForcibly().waitFor();
    }
  }

  private static void assertNext(BufferedReader lines, String expected) throws IOException {
    var line = String.valueOf(lines.readLine());
    assertTrue(line.matches(expected), line);
  }

  private void succeed(String command) throws Exception {
    var process = shell(command).redirectErrorStream(true).start();
    var output = process.inputReader().readAllAsString();
    assertEquals(0, process.waitFor(), output + "\nThe command was: " + command);
  }

  private ProcessBuilder shell(String command) {
    var shell = new ProcessBuilder("sh", "-ec", command.replace("~/", top + "/"));
    var environment = shell.directory(top.toFile()).environment();
    environment.put("JAVA_HOME", JAVA.toString());
    environment.merge("PATH", JAVA.resolve("bin").toString(), (old, bin) -> bin + ":" + old);
    environment.put(
        "HEDDLE_URL", SourceTree.path(".").toAbsolutePath().normalize().toUri().toString());
    environment.merge(
        "MAVEN_ARGS", "-Dmaven.repo.local=" + top.resolve("repository"), (a, b) -> a + " " + b);
    environment.merge("no_proxy", "127.0.0.77", (a, b) -> a + "," + b);
    return shell;
  }

  private static String block(String language, int index) throws IOException {
    var page = Files.readString(SourceTree.path("docs/programs.md"));
    var blocks = Pattern.compile("(?ms)^```" + language + "\\n(.*?)\\n```").matcher(page);
    return blocks.results().toList().get(index).group(1);
  }
}
