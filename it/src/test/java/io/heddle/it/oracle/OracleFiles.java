package io.heddle.it.oracle;

import io.heddle.model.Needs;
import java.nio.file.Files;
import java.nio.file.Path;

/** The programs and schemas of OVN 25.03, which {@code it/oracle/prepare} unpacks. */
public final class OracleFiles {
  private static final Path FOLDER = Path.of("../.run/oracle").toAbsolutePath().normalize();

  private OracleFiles() {}

  public static boolean exist() {
    return Files.exists(FOLDER.resolve("programs"));
  }

  /** The path of a program, such as "ovn-northd". */
  public static String program(String name) {
    return existing("bin/" + name);
  }

  /** The path of a schema: "ovn-nb", "ovn-sb" or "vswitch". */
  public static String schema(String name) {
    return existing("schemas/" + name + ".ovsschema");
  }

  private static String existing(String file) {
    return Needs.file(FOLDER.resolve(file)).toString();
  }
}
