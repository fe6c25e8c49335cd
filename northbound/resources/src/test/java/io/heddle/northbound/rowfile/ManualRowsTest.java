package io.heddle.northbound.rowfile;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.heddle.model.ManualPages;
import io.heddle.model.MemoryStore;
import io.heddle.model.SourceTree;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.northbound.resource.ResourceCommit;
import io.heddle.v1.Chassis;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.PortGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/**
 * All rows that the manual shows can be written as they are printed, where the switches, the router
 * and a port group of "Getting started" exist.
 */
class ManualRowsTest {
  private static final Path README = SourceTree.path("README.md");
  private static final Pattern BLOCK = Pattern.compile("(?ms)^( *)```\\w*\\n(.*?)^\\1```");
  private static final Pattern HERE_DOCUMENT = Pattern.compile("(?s).*?<<'?END'?\\n(.*)END\\n.*");
  private static final Pattern ROWS = Pattern.compile("(?m)^(- (\\{)?kind: | *\\{\"kind\": )");

  @TestFactory
  Stream<DynamicTest> pages() throws IOException {
    return Stream.concat(Stream.of(README), ManualPages.all().stream())
        .filter(page -> !blocks(page).isEmpty())
        .map(page -> DynamicTest.dynamicTest(page.getFileName().toString(), () -> write(page)));
  }

  /** Files with an owner build on each other, in the order of their pages' names. */
  @Test
  void filesWithAnOwner() throws Exception {
    try (var store = new MemoryStore()) {
      declare(
          store,
"""
- network: {name: blue, subnets: [10.0.1.0/24]}
- port: {name: vm2, network: blue}
""");
      declare(store, Files.readString(SourceTree.path("docs/examples/bgp/tenant.yaml")));
      var files =
          ManualPages.all().stream()
              .sorted()
              .flatMap(page -> blocks(page).stream())
              .filter(block -> block.startsWith("owner: "))
              .toList();
      assertTrue(files.size() > 5, files::toString);
      for (var file : files) {
        declare(store, file);
      }
    }
  }

  @Test
  void theEntriesForUsersOfOvnNbctl() throws Exception {
    var entries =
        Pattern.compile("(?m)\\| `((?:\\w+: )?\\{.*})` \\|$")
            .matcher(Files.readString(ManualPages.named("from-ovn-nbctl.md")))
            .results()
            .map(entry -> "- " + entry.group(1))
            .toList();
    assertTrue(entries.size() > 20, entries::toString);
    try (var store = new MemoryStore()) {
      store
          .commit(
              Edit.observation(
                  Edit.put(
                      Chassis.newBuilder()
                          .setName("hv1")
                          .putOtherConfig("ovn-bridge-mappings", "public:br-ex")
                          .build())))
          .join();
      declare(store, "- owner: shop\n" + String.join("\n", entries));
    }
  }

  private static void declare(MemoryStore store, String file) throws RowFile.MalformedException {
    var change = ResourceFile.parse("file", file, ResourceFile.Options.NONE);
    var commit =
        assertDoesNotThrow(
            () -> ResourceCommit.of(change, store.snapshot(), UUID::randomUUID), file);
    assertInstanceOf(Outcome.Committed.class, store.commit(commit.transaction()).join(), file);
  }

  private static List<String> blocks(Path page) {
    try {
      return BLOCK
          .matcher(Files.readString(page))
          .results()
          .map(block -> block.group(2).stripIndent())
          // The lab of the fabric runs the script that writes its rows in a loop.
          .filter(text -> !text.contains("\nfor "))
          .map(text -> HERE_DOCUMENT.matcher(text).replaceFirst("$1"))
          .filter(text -> ROWS.matcher(text).find())
          .toList();
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void write(Path page) throws RowFile.MalformedException {
    try (var store = new MemoryStore()) {
      for (var name : List.of("blue", "green")) {
        var row = LogicalSwitch.newBuilder().setName(name).build();
        store.commit(Edit.transaction(Edit.put(row))).join();
      }
      var router = LogicalRouter.newBuilder().setName("blue").build();
      var group = PortGroup.newBuilder().setName("network_blue").build();
      store.commit(Edit.transaction(Edit.put(router), Edit.put(group))).join();
      for (var block : blocks(page)) {
        if (block.startsWith("owner: ")) {
          continue;
        }
        // GuardedCommitsIT checks that the guards of the manual hold.
        var transaction = RowFile.parse(page.toString(), block).transaction().toBuilder();
        transaction.getCheckedBuilder().setExempt(true);
        var outcome = store.commit(transaction.build()).join();
        assertInstanceOf(Outcome.Committed.class, outcome, () -> block + outcome);
      }
    }
  }
}
