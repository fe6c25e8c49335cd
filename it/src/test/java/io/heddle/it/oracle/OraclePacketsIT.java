package io.heddle.it.oracle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.heddle.it.packets.PacketFiles;
import io.heddle.it.packets.SwitchPool;
import io.heddle.packets.Script;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Plays packet files under OVN, which must deliver the same packets. */
class OraclePacketsIT {
  private static final String FILES =
      "acl-cases-exceptions,acl-local-ports,acl-port-security,acl-switches,acl-vlans,conjunctions,"
          + "senders,transit-switch,unicast,virtual-ports";

  private static SwitchPool pool;

  @BeforeAll
  static void start() throws IOException {
    pool = Oracle.switches();
  }

  @AfterAll
  static void stop() throws IOException {
    pool.close();
  }

  @TestFactory
  Stream<DynamicTest> files() throws IOException {
    return PacketFiles.tests(PacketFiles.named(FILES), OraclePacketsIT::play);
  }

  private static void play(Script script) throws Exception {
    try (var oracle = new Oracle(pool)) {
      for (var entry : script.entries()) {
        var answer = script.play(entry, oracle.scene()).expected();
        if (entry.command().startsWith("send")) {
          var came = new ArrayList<>(oracle.repeat());
          came.addAll(oracle.late());
          if (answer.stream().anyMatch(line -> line.contains(" to controller "))) {
            came.addAll(oracle.learn());
          }
          assertEquals(deliveries(came), deliveries(answer), script.path() + ":" + entry.number());
        }
      }
    }
  }

  private static List<String> deliveries(List<String> lines) {
    return lines.stream().filter(line -> line.matches("\\S+ \\S+: (eth|hex) .*")).sorted().toList();
  }
}
