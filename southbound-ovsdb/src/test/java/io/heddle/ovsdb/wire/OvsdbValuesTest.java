package io.heddle.ovsdb.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.opendaylight.ovsdb.lib.schema.DatabaseSchema;

class OvsdbValuesTest {
  @Test
  void eachDistinctSchemaIsParsedOnce() throws IOException {
    var first = schemaWith("name");
    assertSame(first, schemaWith("name"));
    assertEquals(
        Set.of("ports"),
        OvsdbValues.known(schemaWith("ports"), "Bridge", Set.of("name", "ports")),
        "the version is the same");
    assertSame(first, schemaWith("name"));
  }

  private static DatabaseSchema schemaWith(String column) throws IOException {
    var text =
        "{'version':'8.3.0','tables':{'Bridge':{'columns':{'%s':{'type':'string'}}}}}"
            .formatted(column);
    return OvsdbValues.schema("Open_vSwitch", new ObjectMapper().readTree(text.replace("'", "\"")));
  }
}
