package io.heddle.compiler;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.common.net.InetAddresses;
import io.heddle.feature.Features;
import io.heddle.model.MemoryStore;
import io.heddle.model.Thorough;
import io.heddle.model.bgp.Announcements;
import io.heddle.model.problem.Problems;
import io.heddle.model.progress.Progress;
import io.heddle.model.store.Edit;
import io.heddle.runtime.VirtualTime;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.NbGlobal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compiles far too many flows in a Java with a real, small heap. */
@Thorough
class SmallHeapTest {
  @Test
  void theProcessSurvivesAndCompilesAgainWithoutTheRows() throws Exception {
    var java =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx128m",
                "-XX:+UseG1GC",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Child.class.getName())
            .redirectErrorStream(true)
            .start();
    var output = new String(java.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, java.waitFor(), output);
  }

  static final class Child {
    private Child() {}

    public static void main(String[] arguments) {
      var set = AddressSet.newBuilder().setName("set");
      for (int i = 0; i < 10_000; i++) {
        set.addAddresses(InetAddresses.fromInteger(i * 0x9e37_79b9).getHostAddress());
      }
      var rows = new ArrayList<>(List.of(TestNetwork.logicalSwitch("s"), Edit.put(set.build())));
      rows.add(Edit.put(NbGlobal.newBuilder().putOptions("flow_budget", "100000000").build()));
      // Each of these rules lists the addresses.
      var match = "ip4.src == $set && ip4.src != 10.0.0.1";
      var acl = Acl.newBuilder().addSwitches("s").setDirection("to-lport").setAction("drop");
      for (int priority = 0; priority < 50; priority++) {
        rows.add(Edit.put(acl.setPriority(priority).setMatch(match).build()));
      }
      var store = new MemoryStore();
      var time = new VirtualTime(1);
      time.join(store.commit(Edit.transaction(rows)));
      var progress = new Progress();
      var problems = new Problems();
      try (var _ =
          new CompileLoop(
              store, Features.ALL, progress, problems, new Announcements(), time.process())) {
        time.becomes(List.of("Heap"), () -> problems.list().stream().map(p -> p.kind()).toList());
        time.join(store.commit(Edit.transaction(Edit.delete(LogicalSwitch.class, "s"))));
        time.becomes(store.snapshot().revision(), progress::compiled);
        assertEquals(List.of(), problems.list());
      }
    }
  }
}
