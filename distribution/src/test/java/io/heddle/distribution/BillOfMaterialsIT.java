package io.heddle.distribution;

import static java.util.stream.Collectors.toSet;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import javax.xml.xpath.XPathFactory;
import org.cyclonedx.Version;
import org.cyclonedx.model.Component;
import org.cyclonedx.parsers.JsonParser;
import org.junit.jupiter.api.Test;
import org.xml.sax.InputSource;

/** The distribution's bill of materials, read with CycloneDX's own library. */
class BillOfMaterialsIT {
  @Test
  void conformsToTheSchema() throws Exception {
    var file = Instance.HOME.resolve(Libraries.BILL).toFile();
    assertEquals(List.of(), new JsonParser().validate(file, Version.VERSION_16));
  }

  @Test
  void listsExactlyTheJarsOfTheDistribution() throws Exception {
    assertEquals(Libraries.found(Instance.HOME), Libraries.listed(Instance.HOME));
  }

  /** Their classes are in other jars: those of heddlectl, Pax Logging, Pax URL and Corretto. */
  @Test
  void listsInlinedLibraries() throws Exception {
    var names =
        Libraries.bill(Instance.HOME).getComponents().stream()
            .filter(component -> component.getHashes() == null || component.getHashes().isEmpty())
            .map(Component::getName)
            .collect(toSet());
    assertTrue(
        names.containsAll(Set.of("picocli", "log4j-core", "httpclient", "preact", "aws-lc")),
        names::toString);
  }

  @Test
  void hasTheLicenceOfJdd() throws Exception {
    var licences =
        Libraries.bill(Instance.HOME).getComponents().stream()
            .filter(component -> component.getName().equals("jdd"))
            .map(component -> component.getLicenses().getItems().getFirst().getLicense().getId());
    assertEquals(List.of("Zlib"), licences.toList());
  }

  /** Karaf's features and the modules' libraries would each bring an older version. */
  @Test
  void updatesReachEveryCopyOfALibrary() throws Exception {
    for (var group :
        List.of(
            "org.bouncycastle",
            "org.apache.sshd",
            "io.netty",
            "io.grpc",
            "org.jline",
            "org.ops4j.pax.logging",
            "org.ops4j.pax.url",
            "org.fusesource.jansi")) {
      assertEquals(1, versions(library -> group.equals(library.getGroup())).size(), group);
    }
    assertEquals(
        Set.of(property("sshd.version")),
        versions(library -> library.getName().equals("sshd-osgi")));
    assertEquals(
        Set.of(property("bouncycastle.version")),
        versions(library -> library.getName().equals("bcprov-jdk18on")));
  }

  private static String property(String name) throws Exception {
    var pom = new InputSource(Path.of("..", "pom.xml").toUri().toString());
    return XPathFactory.newInstance().newXPath().evaluate("//*[name() = '" + name + "']", pom);
  }

  /** The versions of libraries that have a jar of their own. */
  private static Set<String> versions(Predicate<Component> which) throws Exception {
    return Libraries.bill(Instance.HOME).getComponents().stream()
        .filter(which)
        .filter(component -> component.getHashes() != null && !component.getHashes().isEmpty())
        .map(Component::getVersion)
        .collect(toSet());
  }
}
