import com.google.gson.GsonBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * Prints the bill of materials of an unpacked distribution, in CycloneDX 1.6:
 *
 * <pre>java -cp GSON BillOfMaterials.java DISTRIBUTION VERSION MAVEN_REPOSITORY CLASS_PATH</pre>
 *
 * <p>It reads the jars themselves, because Maven's dependencies lack what Karaf's features bring. A
 * jar or a class of heddlectl with an unknown origin is an error. CLASS_PATH has the libraries that
 * heddlectl's jar may be merged from.
 */
final class BillOfMaterials {
  private static final String MERGED = "lib/heddlectl/heddlectl.jar";
  private static final String AWS_LC = "aws-lc";
  private static final String CORRETTO = "com/amazon/corretto/crypto/provider/version.properties";

  /** An element of the header Embedded-Artifacts, which Maven's bundle plugin writes. */
  private static final Pattern EMBEDDED =
      Pattern.compile("([^,;]+);g=\"([^\"]+)\";a=\"([^\"]+)\";v=\"([^\"]+)\"(?:;c=\"([^\"]+)\")?");

  /** SPDX identifiers by Maven name, for libraries whose jars contain no licence. */
  private static final Map<String, String> LICENCES =
      Map.of(
          "org.bitbucket.vahidi:jdd",
          "Zlib",
          "software.amazon.cryptools:AmazonCorrettoCryptoProvider",
          "Apache-2.0",
          ":preact",
          "MIT");

  /** The libraries of the web page come from npm, and have no group. */
  private record Artifact(String group, String name, String version, String classifier) {
    /** From a path such as org/jline/jline/3.30.6/jline-3.30.6.jar. */
    static Artifact inRepository(Path path) {
      var folder = path.getParent();
      var group = folder.getParent().getParent().toString().replace('/', '.');
      var plain =
          new Artifact(group, "" + folder.getParent().getFileName(), "" + folder.getFileName(), "");
      return plain.inFile(path);
    }

    boolean fits(Path file) {
      return file.getFileName().toString().startsWith(name + "-" + version);
    }

    /** Takes the classifier from a file's name. */
    Artifact inFile(Path file) {
      var rest = file.getFileName().toString().substring((name + "-" + version).length());
      return new Artifact(group, name, version, rest.replaceAll("^-|\\.jar$", ""));
    }

    String purl() {
      if (group.isEmpty()) {
        return "pkg:npm/" + name + "@" + version;
      } else if (name.equals(AWS_LC)) {
        return "pkg:github/aws/aws-lc@v" + version;
      }
      return "pkg:maven/"
          + group
          + "/"
          + name
          + "@"
          + version
          + (classifier.isEmpty() ? "" : "?classifier=" + classifier);
    }
  }

  /** The hashes are empty for a library that exists only as classes inside another jar. */
  private record Component(
      Artifact artifact, Set<String> hashes, Set<String> locations, Set<String> contains) {}

  private final Map<String, Component> components = new TreeMap<>();

  private BillOfMaterials() {}

  public static void main(String... arguments) throws Exception {
    var home = Path.of(arguments[0]);
    var product = new Artifact("io.heddle", "distribution", arguments[1], "");
    var repositories = List.of(home.resolve("system"), Path.of(arguments[2]));
    var bill = new BillOfMaterials();
    var jars = new TreeSet<String>();
    List<Path> files;
    try (var tree = Files.walk(home)) {
      files =
          tree.filter(BillOfMaterials::isJar)
              .filter(file -> !file.endsWith(MERGED))
              .sorted()
              .toList();
    }
    for (var file : files) {
      jars.add(bill.addJar(identify(file, repositories), "" + home.relativize(file), file));
    }
    var libraries = Stream.of(arguments[3].split(":")).map(Path::of).filter(BillOfMaterials::isJar);
    var heddlectl =
        new Artifact("io.heddle", "northbound-heddlectl", product.version(), "heddlectl");
    jars.add(bill.addJar(heddlectl, MERGED, home.resolve(MERGED)));
    bill.addOrigins(
        heddlectl,
        home.resolve(MERGED),
        Stream.concat(files.stream(), libraries).toList(),
        repositories);
    System.out.println(
        new GsonBuilder()
            .setPrettyPrinting()
            .disableHtmlEscaping()
            .create()
            .toJson(bill.json(product, jars)));
  }

  private static boolean isJar(Path file) {
    return file.toString().endsWith(".jar");
  }

  private static Artifact identify(Path file, List<Path> repositories) throws IOException {
    for (var repository : repositories) {
      if (file.startsWith(repository)) {
        return Artifact.inRepository(repository.relativize(file));
      }
    }
    return declared(entries(file, BillOfMaterials::namesOrigins)).stream()
        .filter(artifact -> artifact.fits(file))
        .findFirst()
        .orElseThrow(() -> new IOException("the origin of " + file + " is unknown"))
        .inFile(file);
  }

  /** Adds a jar with the libraries inside it, and returns its reference. */
  private String addJar(Artifact artifact, String location, Path jar)
      throws IOException, GeneralSecurityException {
    var component = add(artifact, location);
    var bytes = Files.readAllBytes(jar);
    component
        .hashes()
        .add(HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes)));
    var entries = entries(jar, BillOfMaterials::namesOrigins);
    for (var inlined : declared(entries)) {
      if (!inlined.name().equals(artifact.name())) {
        component.contains().add(add(inlined, location).artifact().purl());
      }
    }
    var embedded = embedded(entries);
    for (var name : entries.keySet()) {
      if (name.endsWith(".jar")) {
        if (!embedded.containsKey(name)) {
          throw new IOException("the origin of " + name + " in " + location + " is unknown");
        }
        var inner = Files.write(Files.createTempFile("embedded", ".jar"), entries.get(name));
        try {
          component.contains().add(addJar(embedded.get(name), location + "!/" + name, inner));
        } finally {
          Files.delete(inner);
        }
      }
    }
    return artifact.purl();
  }

  /** Adds the libraries that have a class in common with a merged jar. */
  private void addOrigins(Artifact merged, Path jar, List<Path> libraries, List<Path> repositories)
      throws IOException {
    var classes = entries(jar, name -> name.endsWith(".class") && !name.startsWith("io/heddle/"));
    for (var library : libraries) {
      var theirs = entries(library, classes::containsKey);
      if (classes
          .entrySet()
          .removeIf(entry -> Arrays.equals(entry.getValue(), theirs.get(entry.getKey())))) {
        components
            .get(merged.purl())
            .contains()
            .add(add(identify(library, repositories), MERGED).artifact().purl());
      }
    }
    if (!classes.isEmpty()) {
      throw new IOException(
          "the origin of " + classes.keySet().iterator().next() + " in " + jar + " is unknown");
    }
  }

  private Component add(Artifact artifact, String location) {
    var component =
        components.computeIfAbsent(
            artifact.purl(),
            purl -> new Component(artifact, new TreeSet<>(), new TreeSet<>(), new TreeSet<>()));
    component.locations().add(location);
    return component;
  }

  /** The artifacts that have left their names in a jar: its own, and those of inlined libraries. */
  private static List<Artifact> declared(Map<String, byte[]> entries) throws IOException {
    var artifacts = new ArrayList<Artifact>();
    for (var entry : entries.entrySet()) {
      var values = new Properties();
      if (entry.getKey().matches("META-INF/maven/.*/pom\\.properties")) {
        values.load(new ByteArrayInputStream(entry.getValue()));
        artifacts.add(
            new Artifact(
                values.getProperty("groupId"),
                values.getProperty("artifactId"),
                values.getProperty("version"),
                ""));
      } else if (entry.getKey().matches("META-INF/npm/[^/]+/package\\.properties")) {
        values.load(new ByteArrayInputStream(entry.getValue()));
        var name = entry.getKey().split("/", -1)[2];
        artifacts.add(new Artifact("", name, values.getProperty("version"), ""));
      } else if (entry.getKey().equals(CORRETTO)) {
        values.load(new ByteArrayInputStream(entry.getValue()));
        var version = values.getProperty("awsLcVersionStr").replace("AWS-LC v", "");
        artifacts.add(new Artifact("aws", AWS_LC, version, ""));
      }
    }
    return artifacts;
  }

  /** The jars inside a bundle by their file names. */
  private static Map<String, Artifact> embedded(Map<String, byte[]> entries) throws IOException {
    var manifest =
        new Manifest(
            new ByteArrayInputStream(entries.getOrDefault("META-INF/MANIFEST.MF", new byte[0])));
    var artifacts = new TreeMap<String, Artifact>();
    EMBEDDED
        .matcher("" + manifest.getMainAttributes().getValue("Embedded-Artifacts"))
        .results()
        .forEach(
            jar ->
                artifacts.put(
                    jar.group(1),
                    new Artifact(
                        jar.group(2),
                        jar.group(3),
                        jar.group(4),
                        jar.group(5) == null ? "" : jar.group(5))));
    return artifacts;
  }

  /** Inflates only the wanted entries, because all classes together take many seconds. */
  private static Map<String, byte[]> entries(Path jar, Predicate<String> wanted)
      throws IOException {
    var entries = new TreeMap<String, byte[]>();
    try (var zip = new ZipFile(jar.toFile())) {
      for (var entry : zip.stream().filter(one -> wanted.test(one.getName())).toList()) {
        entries.put(entry.getName(), zip.getInputStream(entry).readAllBytes());
      }
    }
    return entries;
  }

  private static boolean namesOrigins(String entry) {
    return entry.endsWith(".MF") || entry.endsWith(".properties") || entry.endsWith(".jar");
  }

  /** Has no time and no serial number, so that the same files give the same bill. */
  private Map<String, Object> json(Artifact product, Set<String> jars) {
    var dependencies =
        new ArrayList<Object>(List.of(object("ref", product.purl(), "dependsOn", jars)));
    components.forEach(
        (purl, component) ->
            dependencies.add(object("ref", purl, "dependsOn", component.contains())));
    var heddle =
        object(
            "type",
            "application",
            "bom-ref",
            product.purl(),
            "name",
            "heddle",
            "version",
            product.version(),
            "licenses",
            List.of(object("license", object("id", "Apache-2.0"))));
    return object(
        "bomFormat",
        "CycloneDX",
        "specVersion",
        "1.6",
        "version",
        1,
        "metadata",
        object("component", heddle),
        "components",
        components.values().stream().map(BillOfMaterials::json).toList(),
        "dependencies",
        dependencies);
  }

  private static Map<String, Object> json(Component component) {
    var artifact = component.artifact();
    var json =
        object(
            "type",
            "library",
            "bom-ref",
            artifact.purl(),
            "group",
            artifact.group(),
            "name",
            artifact.name(),
            "version",
            artifact.version(),
            "purl",
            artifact.purl(),
            "hashes",
            component.hashes().stream()
                .map(hash -> object("alg", "SHA-256", "content", hash))
                .toList(),
            "evidence",
            object(
                "occurrences",
                component.locations().stream().map(at -> object("location", at)).toList()));
    var licence = LICENCES.get(artifact.group() + ":" + artifact.name());
    if (licence != null) {
      json.put("licenses", List.of(object("license", object("id", licence))));
    }
    return json;
  }

  private static Map<String, Object> object(Object... keysAndValues) {
    var object = new LinkedHashMap<String, Object>();
    for (int i = 0; i < keysAndValues.length; i += 2) {
      object.put((String) keysAndValues[i], keysAndValues[i + 1]);
    }
    return object;
  }
}
