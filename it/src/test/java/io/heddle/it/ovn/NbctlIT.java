package io.heddle.it.ovn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.it.ControllerProcess;
import io.heddle.it.lab.Command;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer.OrderAnnotation;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * ovn-nbctl gets the same results from Heddle as from ovsdb-server: each command of a history
 * prints the same text and has the same exit status, except for UUIDs and the order of unsorted
 * rows.
 */
@TestMethodOrder(OrderAnnotation.class)
class NbctlIT {
  private static final Path HISTORIES = Path.of("src/test/resources/nbctl");

  /** Commands for columns that OVN itself writes. */
  private static final Path ANSWERS = Path.of("src/test/resources/ovn/answers.txt");

  private static final Path SOUTHBOUND = Path.of("src/test/resources/ovn/southbound");

  private static final Pattern OPTION = Pattern.compile("--[a-z-]+");

  /**
   * Commands that delete everything. Switches and routers come first, because rows that they own
   * refer to others.
   */
  private static final List<String> CLEAR =
      Stream.of(
              "Logical_Switch Logical_Router",
              "Address_Set Port_Group Load_Balancer Load_Balancer_Group Copp DHCP_Options DNS Meter"
                  + " Mirror BFD HA_Chassis_Group Static_MAC_Binding Chassis_Template_Var")
          .map(tables -> "--all destroy " + tables.replace(" ", " -- --all destroy "))
          .toList();

  @TempDir static Path folder;
  private static ReferenceDatabase reference;
  private static ControllerProcess controller;

  @BeforeAll
  static void start() {
    reference = new ReferenceDatabase(folder);
    controller = ControllerProcess.in(folder);
    controller.start();
  }

  @AfterAll
  static void stop() {
    reference.close();
    controller.close();
  }

  @AfterEach
  void clear() {
    allDo(CLEAR, reference, controller);
  }

  private static void allDo(
      List<String> lines, ReferenceDatabase reference, ControllerProcess controller) {
    for (var line : lines) {
      for (int port : List.of(reference.port(), controller.ports().northbound())) {
        assertEquals(new Nbctl.Answer(0, ""), new Nbctl(port).run(line), line);
      }
    }
  }

  static List<Path> histories() throws IOException {
    try (var files = Files.list(HISTORIES)) {
      return files.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("histories")
  @Timeout(900)
  void commandsDoTheSame(Path history) throws Exception {
    compare(history, reference, controller);
  }

  /**
   * Heddle writes the same values into these columns as ovn-northd, and its southbound database
   * contains the same datapaths and ports.
   */
  @Test
  @Timeout(900)
  void northdWritesTheSame(@TempDir Path own) throws Exception {
    try (var database = ReferenceDatabase.forNorthd(own);
        var northd = new Northd(own, database.port());
        var answering = ControllerProcess.in(own)) {
      answering.start();
      compare(ANSWERS, database, answering);
      allDo(CLEAR, database, answering);
      allDo(lines(SOUTHBOUND.resolve("network.txt")), database, answering);
      var there = Nbctl.southbound(northd.southbound());
      var here = Nbctl.southbound(answering.ports().southbound());
      for (var line : lines(SOUTHBOUND.resolve("shown.txt"))) {
        var expected = there.run(line);
        assertEquals(0, expected.status(), line);
        assertEquals(
            ComparableOutput.of(line, expected.output()),
            ComparableOutput.of(line, here.run(line).output()));
      }
    }
  }

  private static void compare(
      Path history, ReferenceDatabase reference, ControllerProcess controller) throws IOException {
    var differences = new ArrayList<String>();
    var there = new Nbctl(reference.port());
    var here = new Nbctl(controller.ports().northbound());
    for (var line : lines(history)) {
      var expected = there.run(line);
      var actual = here.run(line);
      if (!actual.sameAs(expected, line)) {
        differences.add(line + "\n  expected " + expected + "\n  actual " + actual);
      }
    }
    assertEquals("", String.join("\n", differences));
  }

  private static List<String> lines(Path history) throws IOException {
    return Files.readAllLines(history).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .toList();
  }

  @Test
  void historiesHaveEveryCommandWithEachOfItsOptions() throws IOException {
    var tried = new TreeSet<String>();
    for (var history : histories()) {
      Files.readAllLines(history).forEach(line -> tried.addAll(tried(line)));
    }
    var all = commands();
    assertTrue(all.size() > 105, "few commands: " + all);
    all.removeAll(tried);
    assertEquals(Set.of(), all);
  }

  /** All commands that ovn-nbctl lists, alone and with each of their options. */
  private static Set<String> commands() {
    var all = new TreeSet<String>();
    var told = Command.run(List.of("ovn-nbctl", "--commands"), Map.of(), Duration.ofSeconds(60));
    for (var line : told.lines().toList()) {
      var parts = line.split(",", 3);
      all.add(parts[1]);
      OPTION.matcher(parts[0]).results().forEach(o -> all.add(parts[1] + " " + o.group()));
    }
    return all;
  }

  /** The commands and options in a line of a history, which may have several commands. */
  private static Set<String> tried(String line) {
    var tried = new TreeSet<String>();
    for (var command : line.replaceFirst("^[A-Z][A-Z0-9]* = ", "").split("(^| )-- ", -1)) {
      var words = List.of(command.split("\\s+"));
      var name = words.stream().filter(w -> !w.startsWith("--")).findFirst().orElse("");
      tried.add(name);
      words.stream()
          .takeWhile(word -> word.startsWith("--"))
          .forEach(option -> tried.add(name + " " + option.split("=", -1)[0]));
    }
    return tried;
  }

  /** Comes last, because ovsdb-server alone cannot answer these commands. */
  @Test
  @Order(Integer.MAX_VALUE)
  @Timeout(300)
  void waitsUntilFlowsAreCompiledAndInstalled() {
    var nbctl = new Nbctl(controller.ports().northbound());
    assertEquals(new Nbctl.Answer(0, ""), nbctl.run("set NB_Global . nb_cfg=10"));
    assertEquals(new Nbctl.Answer(0, ""), nbctl.run("--wait=sb ls-add s1"));
    assertEquals(new Nbctl.Answer(0, "11\n11\n"), nbctl.run("get NB_Global . nb_cfg sb_cfg"));
    assertEquals(new Nbctl.Answer(0, ""), nbctl.run("--wait=hv lsp-add s1 p1"));
    assertEquals(
        new Nbctl.Answer(0, "12\n12\n12\n"), nbctl.run("get NB_Global . nb_cfg sb_cfg hv_cfg"));
    assertEquals(0, nbctl.run("--wait=hv sync").status());
    assertFalse(nbctl.run("get NB_Global . hv_cfg_timestamp").output().equals("0\n"));
  }
}
