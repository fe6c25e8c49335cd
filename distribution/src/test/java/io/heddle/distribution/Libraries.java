package io.heddle.distribution;

import java.io.ByteArrayInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipInputStream;
import org.cyclonedx.exception.ParseException;
import org.cyclonedx.model.Bom;
import org.cyclonedx.parsers.JsonParser;

/** The jars of an installed Heddle, as SHA-256 by location. */
final class Libraries {
  static final String BILL = "bom.cdx.json";

  private Libraries() {}

  static Bom bill(Path home) throws ParseException {
    return new JsonParser().parse(home.resolve(BILL).toFile());
  }

  /** The jars that the bill of materials lists. */
  static Map<String, String> listed(Path home) throws ParseException {
    var jars = new TreeMap<String, String>();
    for (var component : bill(home).getComponents()) {
      for (var occurrence : component.getEvidence().getOccurrences()) {
        // An inlined library has the location of the jar that contains its classes.
        var file = occurrence.getLocation().replaceAll(".*/", "");
        if (file.startsWith(component.getName() + "-" + component.getVersion())
            || component.getPurl().endsWith("?classifier=" + file.replace(".jar", ""))) {
          component
              .getHashes()
              .forEach(hash -> jars.put(occurrence.getLocation(), hash.getValue()));
        }
      }
    }
    return jars;
  }

  /** The jars that exist, also those inside other jars. */
  static Map<String, String> found(Path home) throws Exception {
    var jars = new TreeMap<String, String>();
    try (var tree = Files.walk(home)) {
      for (var file : tree.filter(path -> path.toString().endsWith(".jar")).toList()) {
        add(jars, home.relativize(file).toString(), Files.readAllBytes(file));
      }
    }
    return jars;
  }

  private static void add(Map<String, String> jars, String location, byte[] jar) throws Exception {
    jars.put(location, HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(jar)));
    try (var zip = new ZipInputStream(new ByteArrayInputStream(jar))) {
      for (var entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.getName().endsWith(".jar")) {
          add(jars, location + "!/" + entry.getName(), zip.readAllBytes());
        }
      }
    }
  }
}
