package io.heddle.northbound.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.heddle.model.problem.Problem;
import io.heddle.model.store.Edit;
import io.heddle.northbound.access.BearerToken;
import io.heddle.northbound.grpc.TestServer;
import io.heddle.v1.Chassis;
import io.heddle.v1.Encap;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Operation;
import io.heddle.v1.PortBinding;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The commands show, status and log. */
class OverviewCommandsTest {
  private final TestServer served = new TestServer();

  OverviewCommandsTest() throws Exception {}

  @AfterEach
  void close() {
    served.close();
  }

  private int run(StringWriter out, String... arguments) {
    var server = List.of("--server", "127.0.0.1:" + served.server.port());
    var all = Stream.concat(Stream.of(arguments), server.stream()).toArray(String[]::new);
    return Heddlectl.run(new PrintWriter(out, true), new PrintWriter(out, true), all);
  }

  private String run(int expected, String... arguments) {
    var out = new StringWriter();
    assertEquals(expected, run(out, arguments), out::toString);
    return out.toString();
  }

  private void observe(Operation... operations) {
    served.store.commit(Edit.observation(operations)).join();
  }

  private static Operation interfaceOf(String port, String host) {
    return Edit.put(
        PortBinding.newBuilder()
            .setLogicalPort(port)
            .setChassis(host)
            .setInterface("tap-" + port)
            .setOfport(7)
            .build());
  }

  private void network() {
    served.commit(
        TestServer.aSwitch("blue"),
        TestServer.aSwitch("empty"),
        TestServer.aPort("vm1", "blue", "0a:00:00:00:00:01 10.0.0.1"));
    observe(
        Edit.put(Chassis.newBuilder().setName("hv1").build()),
        Edit.put(Encap.newBuilder().setChassis("hv1").setType("geneve").setIp("192.0.2.1").build()),
        interfaceOf("vm1", "hv1"));
  }

  @Test
  void showHasTheMtu() {
    served.commit(TestServer.aSwitch("blue"));
    assertEquals("SWITCH  KEY\nblue    1\n", run(0, "show"), "there are no tunnels");
    network();
    assertEquals(
        """
        SWITCH  KEY  MTU   PORT  ADDRESSES                   HOST  INTERFACE  UP
        blue    1    1442  vm1   0a:00:00:00:00:01 10.0.0.1  hv1   tap-vm1    down
        empty   2    1442
        """,
        run(0, "show"));
  }

  @Test
  void showPrintsJson() {
    network();
    var answer = JsonParser.parseString(run(0, "show", "--json")).getAsJsonObject();
    assertEquals(served.store.snapshot().revision(), answer.get("revision").getAsLong());
    assertEquals(2, answer.getAsJsonArray("switches").size());
    var blue = first(answer, "switches");
    assertEquals("blue", blue.get("name").getAsString());
    assertEquals(1442, blue.get("mtu").getAsInt());
    var port = first(blue, "ports");
    assertEquals("vm1", port.get("name").getAsString());
    assertFalse(port.has("logical_switch"));
    assertEquals(
        "{\"chassis\":\"hv1\",\"interface\":\"tap-vm1\",\"ofport\":7}",
        first(port, "bindings").toString());
    var only = JsonParser.parseString(run(0, "show", "empty", "--json")).getAsJsonObject();
    assertEquals(1, only.getAsJsonArray("switches").size());
  }

  private static JsonObject first(JsonObject object, String array) {
    return object.getAsJsonArray(array).get(0).getAsJsonObject();
  }

  /** The VM that has the address now determines the host. */
  @Test
  void showFindsTheHostOfVirtualPorts() {
    network();
    var port =
        LogicalSwitchPort.newBuilder()
            .setName("vip")
            .setLogicalSwitch("blue")
            .setType("virtual")
            .putOptions("virtual-ip", "10.0.0.9")
            .putOptions("virtual-parents", "vm1")
            .setVirtualParent("vm1");
    observe(Edit.put(port.build()));
    var line = run(0, "show").lines().filter(each -> each.contains(" vip ")).findFirst();
    assertTrue(line.orElse("").contains("hv1   tap-vm1"), line::toString);
  }

  @Test
  void statusHasTheVersionAndTheNumberOfProblems() {
    var fine = run(0, "status");
    assertTrue(fine.contains("\nversion   1.2.3, up for 0 h "), fine);
    assertFalse(fine.contains("problems"), fine);
    served.problems.replace("x", List.of(new Problem("LogicalSwitchPort", "vm1", "is odd")));
    var odd = run(0, "status");
    assertTrue(odd.contains("\nproblems  1; heddlectl problems lists them\n"), odd);
  }

  private void log(String text) throws Exception {
    Files.writeString(served.log(), text, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
  }

  @Test
  void logPrintsTheNewestLines() throws Exception {
    var missing = run(1, "log");
    assertTrue(missing.contains("cannot be read"), missing);
    log("first\nsecond \u001b[31m\n\tat io.heddle.X\n");
    assertEquals("first\nsecond \uFFFD[31m\n    at io.heddle.X\n", run(0, "log"));
    assertEquals("    at io.heddle.X\n", run(0, "log", "--lines", "1"));
    log("authorization: Bearer " + BearerToken.generate("ci").text() + "\n");
    assertEquals("authorization: Bearer …\n", run(0, "log", "-n", "1"));
    run(2, "log", "--lines", "0");
    run(2, "log", "DEBUG", "--follow");
    assertTrue(run(1, "log", "--lines", "1001").contains("at most 1000"));
  }

  @Test
  void logFollows() throws Exception {
    log("first\n");
    var out = new StringWriter();
    var following = new Thread(() -> run(out, "log", "--follow"));
    following.start();
    TestServer.eventually("the newest line", () -> out.toString().equals("first\n"));
    log("second\n");
    TestServer.eventually("the next line", () -> out.toString().equals("first\nsecond\n"));
    following.interrupt();
    following.join(TimeUnit.SECONDS.toMillis(60));
    assertFalse(following.isAlive());
  }
}
