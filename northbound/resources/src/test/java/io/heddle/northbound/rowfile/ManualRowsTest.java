package io.heddle.northbound.rowfile;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.heddle.model.ManualPages;
import io.heddle.model.MemoryStore;
import io.heddle.model.SourceTree;
import io.heddle.model.state.Outcome;
import io.heddle.model.store.Edit;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.PortGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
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

  private static List<String> blocks(Path page) {
    try {
      return BLOCK
          .matcher(Files.readString(page))
          .results()
          .map(block -> block.group(2).stripIndent())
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
        // GuardedCommitsIT checks that the guards of the manual hold.
        var transaction = RowFile.parse(page.toString(), block).transaction().toBuilder();
        transaction.getCheckedBuilder().setExempt(true);
        var outcome = store.commit(transaction.build()).join();
        assertInstanceOf(Outcome.Committed.class, outcome, () -> block + outcome);
      }
    }
  }
}
