package io.heddle.model.replay;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.heddle.model.SourceTree;
import io.heddle.model.schema.FormatVersion;
import io.heddle.model.schema.Schema;
import java.io.IOException;
import java.nio.file.Files;
import java.util.HashSet;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class AdditionsTest {
  /** A renamed field would lose its line, and old log entries could then write it. */
  @Test
  void eachLineNamesAKindOrAField() throws IOException {
    var names = new HashSet<String>();
    for (var kind : Schema.rows().kinds()) {
      names.add(kind.name());
      kind.columns().forEach(column -> names.add(kind.name() + "." + column.name()));
    }
    var file = "logical-model/src/main/resources/io/heddle/model/replay/additions.txt";
    var listed =
        Files.readAllLines(SourceTree.path(file)).stream()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.split(" ", 3)[1])
            .toList();
    assertFalse(listed.isEmpty());
    assertEquals(List.of(), listed.stream().filter(name -> !names.contains(name)).toList());
  }

  @Test
  void theProtoNamesOnlyTheFormatUnderDevelopment() throws IOException {
    var proto = SourceTree.path("logical-model/src/main/proto/heddle/v1/rows.proto");
    var released =
        Pattern.compile("since: *(\\d+)")
            .matcher(Files.readString(proto))
            .results()
            .filter(since -> Integer.parseInt(since.group(1)) != FormatVersion.VERSION);
    assertEquals(0, released.count(), "move the options of released formats to additions.txt");
  }
}
