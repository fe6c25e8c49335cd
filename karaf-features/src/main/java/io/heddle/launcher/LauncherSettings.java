package io.heddle.launcher;

import io.heddle.metrics.MetricsServer;
import io.heddle.model.host.Admission;
import io.heddle.northbound.authority.ClusterFolder;
import io.heddle.northbound.ovsdb.settings.OvsdbServerSettings;
import io.heddle.northbound.upkeep.BackupSchedule;
import io.heddle.ovsdb.OvsdbSettings;
import io.heddle.text.UnicodeText;
import io.heddle.web.WebServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The settings in etc/io.heddle.cfg, which the container reads too. As in the container, a value
 * may contain {@code ${env:VARIABLE:-default}} or {@code ${system.property:-default}}.
 */
final class LauncherSettings {
  static final String FILE = "io.heddle.cfg";

  private static final Pattern REFERENCE =
      Pattern.compile("\\$\\{(?<name>[^${}]+?)(?::-(?<otherwise>[^${}]*))?}");

  private static final Pattern VARIABLE = Pattern.compile("\\$\\{env:([^${}:]+)");

  /** Quotation marks are usual in other settings files, and docker keeps those of variables. */
  private static final Pattern QUOTED = Pattern.compile("([\"'])(?<text>[^\"']*)\\1");

  private static final Pattern COMMENT = Pattern.compile("\\s#(\\s|$)");

  private static final Pattern EDGES = Pattern.compile("^[\\s\\p{Z}\\p{Cf}]+|[\\s\\p{Z}\\p{Cf}]+$");

  /** Characters that the container only reads literally after a backslash. */
  private static final Pattern SUBSTITUTED = Pattern.compile("[\\\\{}]");

  /**
   * Settings that configuration files kept from older versions lack, with the defaults of the
   * components. The defaults must be compile-time constants, because no component is loaded yet.
   */
  private static final Map<String, String> LATER =
      Map.ofEntries(
          Map.entry("northbound.probe", "" + OvsdbServerSettings.DEFAULT_PROBE),
          Map.entry("southbound.address", OvsdbServerSettings.DEFAULT_ADDRESS),
          Map.entry("southbound.port", "" + OvsdbServerSettings.SOUTHBOUND_PORT),
          Map.entry("southbound.tls", "false"),
          Map.entry("http.address", "127.0.0.1"),
          Map.entry("http.port", "0"),
          Map.entry("http.tls", "false"),
          Map.entry("metrics.address", "127.0.0.1"),
          Map.entry("metrics.port", "" + MetricsServer.DEFAULT_PORT),
          Map.entry("metrics.tls", "false"),
          Map.entry("web.address", "127.0.0.1"),
          Map.entry("web.port", "" + WebServer.DEFAULT_PORT),
          Map.entry("web.tls", "false"),
          Map.entry("web.names", ""),
          Map.entry("cluster.insecure", "false"),
          Map.entry(Admission.SETTING, ""),
          Map.entry("ipfix.port", "" + OvsdbSettings.IPFIX_PORT),
          Map.entry("backup.interval", BackupSchedule.DEFAULT_INTERVAL),
          Map.entry("backup.folder", BackupSchedule.DEFAULT_FOLDER),
          Map.entry("backup.keep", BackupSchedule.DEFAULT_KEEP),
          Map.entry("kubernetes.enabled", "false"),
          Map.entry("kubernetes.server", ""),
          Map.entry("kubernetes.config", ""),
          Map.entry("kubernetes.secondary", "false"),
          Map.entry("kubernetes.dns.domain", "cluster.local"),
          Map.entry("kubernetes.tenant.links", ""),
          Map.entry("kubernetes.pod.networks", ""),
          Map.entry("kubernetes.dns.servers", ""),
          Map.entry("kubernetes.service.networks", ""));

  /** Values that switch TLS off. The container reads all values except "true" in this way. */
  private static final Set<String> NO = Set.of("", "false", "no", "off", "0");

  /**
   * Maximum nesting depth of references. Deeper nesting only occurs if a reference contains itself.
   */
  private static final int DEPTH = 4;

  private final Path file;
  private final Map<String, String> environment;
  private final Properties properties = new Properties();
  private final Set<String> added = new HashSet<>();

  private LauncherSettings(Path file, Map<String, String> environment) {
    this.file = file;
    this.environment = environment;
  }

  static LauncherSettings read(Path file, Map<String, String> environment) throws StartFailure {
    var settings = new LauncherSettings(file, environment);
    try {
      settings.properties.load(new StringReader(UnicodeText.read(file)));
    } catch (NoSuchFileException e) {
      throw new StartFailure("there is no configuration " + file + " (see HEDDLE_ETC)");
    } catch (AccessDeniedException e) {
      throw new StartFailure("the configuration " + file + " is not readable for this user");
    } catch (IOException | IllegalArgumentException e) {
      throw new StartFailure("the configuration " + file + " cannot be read: " + e.getMessage());
    }
    settings.checkSpelling();
    settings.checkStrict();
    for (var later : LATER.entrySet()) {
      settings.complete(later.getKey(), later.getValue());
    }
    return settings;
  }

  /**
   * Adds the variables that {@code heddle create} or {@code join} left in the data folder. The
   * environment overrides them.
   */
  LauncherSettings withCluster(Path data) throws StartFailure {
    var chosen = data.resolve(ClusterFolder.NAME).resolve(ClusterFolder.SETTINGS);
    var variables = new Properties();
    try (var in = Files.newInputStream(chosen)) {
      variables.load(in);
    } catch (NoSuchFileException e) {
      return this;
    } catch (IOException | IllegalArgumentException e) {
      throw new StartFailure("the cluster's settings " + chosen + " cannot be read: " + e);
    }
    var all = new HashMap<>(environment);
    all.values().removeIf(String::isEmpty);
    variables.forEach((name, value) -> all.putIfAbsent((String) name, (String) value));
    // An older file has no lines for some of these variables.
    var settings = new LauncherSettings(file, all);
    settings.properties.putAll(properties);
    added.forEach(
        key -> settings.properties.put(key, variables.getProperty(variable(key), LATER.get(key))));
    return settings;
  }

  /** Refuses a configuration that relies on traffic that Heddle always blocks. */
  private void checkStrict() throws StartFailure {
    var key = "kubernetes.strict";
    if (value(properties.getProperty(key, "${env:" + variable(key) + "}"))
        .equalsIgnoreCase("false")) {
      throw new StartFailure(
          "%s (%s) is false, but Heddle always closes tenants' pods to their node and enforces EgressFirewalls;"
                  .formatted(key, variable(key))
              + " check your workloads as upgrading.md describes, and remove the setting");
    }
  }

  /** The container ignores the case of names, and fails if two differ only in that. */
  private void checkSpelling() throws StartFailure {
    for (var key : new TreeSet<>(properties.stringPropertyNames())) {
      var lower = key.toLowerCase(Locale.ROOT);
      if (!key.equals(lower) && UnknownSettings.SETTINGS.contains(lower)) {
        throw new StartFailure(
            "%s in %s has capital letters; write %s".formatted(key, file, lower));
      }
    }
  }

  /**
   * Adds a missing setting. Fails if its environment variable is set, because the container only
   * uses variables that the file refers to, so the value would have no effect.
   */
  private void complete(String key, String otherwise) throws StartFailure {
    var variable = variable(key);
    if (!properties.containsKey(key)) {
      added.add(key);
    }
    if (properties.putIfAbsent(key, otherwise) == null
        && !environment.getOrDefault(variable, "").isEmpty()) {
      throw new StartFailure(
          "%s is set, but %s does not use it; add the line \"%s = ${env:%s:-%s}\""
              .formatted(variable, file, key, variable, otherwise));
    }
  }

  private static String variable(String key) {
    return "HEDDLE_" + key.toUpperCase(Locale.ROOT).replace('.', '_');
  }

  String text(String key) throws StartFailure {
    var value = properties.getProperty(key);
    if (value == null) {
      throw new StartFailure(file + " has no setting " + key);
    }
    var expanded = trimmed(expand(value));
    if (!QUOTED.matcher(expanded).matches() && COMMENT.matcher(expanded).find()) {
      throw new StartFailure(
          "%s in %s is \"%s\"; put the comment in a line of its own, or the value in quotation marks"
              .formatted(key, file, expanded));
    }
    return value(value);
  }

  /** Removes white space at both ends, also the no-break spaces of word processors. */
  private static String trimmed(String text) {
    return EDGES.matcher(text).replaceAll("");
  }

  /** The value without references, surrounding spaces and quotation marks. */
  private String value(String written) {
    var value = trimmed(expand(written));
    var quoted = QUOTED.matcher(value);
    return quoted.matches() ? trimmed(quoted.group("text")) : value;
  }

  /**
   * A file with the values that this class has read. The container would read "true " as "false",
   * keep quotation marks, and misread characters beyond ASCII. Unknown settings are left out.
   */
  byte[] forContainer() throws IOException {
    var values = new Properties();
    properties.forEach(
        (key, written) -> {
          var value = SUBSTITUTED.matcher(value((String) written)).replaceAll("\\\\$0");
          values.setProperty((String) key, value);
        });
    values.keySet().retainAll(UnknownSettings.SETTINGS);
    var out = new ByteArrayOutputStream();
    values.store(out, null);
    return out.toByteArray();
  }

  /** Messages about mistyped names. */
  List<String> unknown() {
    var used =
        properties.values().stream()
            .flatMap(value -> VARIABLE.matcher((String) value).results())
            .map(reference -> reference.group(1))
            .collect(Collectors.toSet());
    return UnknownSettings.of(properties.stringPropertyNames(), used, environment);
  }

  /** A TCP port. 0 is not allowed, because hosts and users must know the port. */
  int port(String key) throws StartFailure {
    int port = number(key);
    if (port < 1 || port > 65535) {
      throw new StartFailure(key + " in " + file + " is not a valid port: " + port);
    }
    return port;
  }

  /**
   * Refuses other words for "true", such as "yes": the container would take them for "false", and
   * an endpoint that should use TLS would accept plain TCP.
   */
  void checkTls() throws StartFailure {
    for (var key : new TreeSet<>(properties.stringPropertyNames())) {
      if (key.endsWith(".tls") || key.equals("cluster.insecure")) {
        isTrue(key);
      } else {
        text(key);
      }
    }
  }

  boolean isTrue(String key) throws StartFailure {
    var text = text(key);
    if (!text.equalsIgnoreCase("true") && !NO.contains(text.toLowerCase(Locale.ROOT))) {
      throw new StartFailure(key + " in " + file + " is neither true nor false: \"" + text + "\"");
    }
    return text.equalsIgnoreCase("true");
  }

  int number(String key) throws StartFailure {
    var text = text(key);
    if (!text.matches("[0-9]{1,9}")) {
      throw new StartFailure(key + " in " + file + " is not a number: \"" + text + "\"");
    }
    return Integer.parseInt(text);
  }

  /** Expands the innermost references first, so that a default may contain a reference. */
  private String expand(String value) {
    Function<MatchResult, String> replacement =
        match -> Matcher.quoteReplacement(lookUp(match.group(1), match.group(2)));
    var expanded = value;
    for (int depth = 0; depth < DEPTH; depth++) {
      expanded = REFERENCE.matcher(expanded).replaceAll(replacement);
    }
    return expanded;
  }

  private String lookUp(String name, String otherwise) {
    var value =
        name.startsWith("env:")
            ? environment.get(name.substring("env:".length()))
            : System.getProperty(name);
    return Optional.ofNullable(value)
        .filter(v -> !v.isEmpty())
        .or(() -> Optional.ofNullable(otherwise))
        .orElse("");
  }
}
