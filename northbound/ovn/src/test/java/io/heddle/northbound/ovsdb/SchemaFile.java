package io.heddle.northbound.ovsdb;

import com.google.gson.JsonParser;
import io.heddle.model.Needs;
import io.heddle.model.relation.DatabaseSchema;
import io.heddle.northbound.ovsdb.json.SchemaReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads schema files (RFC 7047, section 3.2). */
public final class SchemaFile {
  /** The schema installed by Debian's package ovn-common. */
  public static final Path OVN_NORTHBOUND = Path.of("/usr/share/ovn/ovn-nb.ovsschema");

  private SchemaFile() {}

  public static DatabaseSchema read(Path file) {
    try {
      return SchemaReader.read(JsonParser.parseString(Files.readString(Needs.file(file))));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
