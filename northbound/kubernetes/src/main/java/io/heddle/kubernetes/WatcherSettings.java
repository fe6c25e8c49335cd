package io.heddle.kubernetes;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import io.heddle.kubernetes.api.ApiServer;
import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.object.Cidrs;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.DomainPattern;
import io.heddle.model.net.Prefix;
import io.heddle.model.net.Quoted;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Parses the settings of the watcher. */
public final class WatcherSettings {
  private static final Splitter LIST =
      Splitter.on(CharMatcher.anyOf(",;").or(CharMatcher.whitespace())).omitEmptyStrings();
  private static final Pattern PORT = Pattern.compile("(?:^|:)([0-9]{1,5})$");

  /** ovn-kubernetes reserves the same networks, so its users have left them free. */
  private static final List<Prefix> LINKS =
      Stream.of("100.65.0.0/16", "fd99::/64").flatMap(text -> Cidrs.parse(text).stream()).toList();

  private WatcherSettings() {}

  /**
   * @throws IllegalArgumentException if a value is unusable; the message names its setting
   */
  public static ApiServer.Location location(String kubeconfig, String server) {
    var file = Optional.of(kubeconfig.strip()).filter(text -> !text.isEmpty()).map(Path::of);
    if (file.filter(path -> !Files.isReadable(path) || Files.isDirectory(path)).isPresent()) {
      throw new IllegalArgumentException("kubernetes.config: cannot read the file " + file.get());
    }
    var url =
        Optional.of(server.strip())
            .filter(text -> !text.isEmpty())
            .map(text -> text.contains("://") ? text : "https://" + text);
    if (url.filter(text -> !isUrl(text)).isPresent()) {
      throw new IllegalArgumentException(
          "kubernetes.server: "
              + Quoted.of(server)
              + " is not a URL such as https://192.0.2.1:6443");
    }
    return new ApiServer.Location(file, url);
  }

  private static boolean isUrl(String text) {
    try {
      var url = new URI(text);
      return url.getHost() != null && url.getScheme().matches("(?i)https?");
    } catch (URISyntaxException invalid) {
      return false;
    }
  }

  /**
   * @param values by their keys after "kubernetes."
   * @param endpoints the ports that pods must not reach, as numbers or lists of "NAME=HOST:PORT"
   * @throws IllegalArgumentException if a value is invalid; the message names the setting
   */
  public static ClusterSettings translation(Map<String, String> values, String... endpoints) {
    var ports =
        Stream.of(endpoints)
            .flatMap(LIST::splitToStream)
            .flatMap(endpoint -> PORT.matcher(endpoint).results())
            .map(port -> Integer.valueOf(port.group(1)))
            .collect(Collectors.toCollection(TreeSet::new));
    var links = ofEachVersion(values, "tenant.links");
    return new ClusterSettings(
        ports,
        list(values, "service.networks", Cidrs::parse, "a network"),
        ofEachVersion(values, "pod.networks"),
        list(values, "dns.servers", AddressText::address, "an IP address"),
        links.isEmpty() ? LINKS : links,
        Boolean.parseBoolean(values.getOrDefault("secondary", "").strip()),
        list(values, "dns.domain", DomainPattern::name, "a domain name").stream()
            .findFirst()
            .orElse("cluster.local"));
  }

  /** Returns the defaults, except for the networks of services. */
  public static ClusterSettings translation(String serviceNetworks, String... endpoints) {
    return translation(Map.of("service.networks", serviceNetworks), endpoints);
  }

  private static List<Prefix> ofEachVersion(Map<String, String> values, String key) {
    var networks = list(values, key, Cidrs::parse, "a network");
    if (networks.stream().map(Prefix::isIpv6).distinct().count() < networks.size()) {
      throw new IllegalArgumentException(
          "kubernetes." + key + ": name at most one network of each IP version");
    }
    return networks;
  }

  private static <T> List<T> list(
      Map<String, String> values, String key, Function<String, Optional<T>> parser, String what) {
    return LIST.splitToStream(values.getOrDefault(key, ""))
        .map(
            text ->
                parser
                    .apply(text)
                    .orElseThrow(
                        () ->
                            new IllegalArgumentException(
                                "kubernetes.%s: %s is not %s"
                                    .formatted(key, Quoted.of(text), what))))
        .toList();
  }
}
