package io.heddle.launcher;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Finds mistyped settings and variables, which have no effect. */
final class UnknownSettings {
  static final Set<String> SETTINGS =
      words(
          """
          data start.timeout access.file tls.certificate tls.key tls.authorities
          openflow.address openflow.port openflow.tls openflow.advertised.address
          ovsdb.address ovsdb.port ovsdb.tls hosts.admitted
          grpc.address grpc.port grpc.tls http.address http.port http.tls
          northbound.address northbound.port northbound.tls northbound.probe
          southbound.address southbound.port southbound.tls
          metrics.address metrics.port metrics.tls
          web.address web.port web.tls web.names ipfix.port
          cluster.member cluster.members cluster.address cluster.port cluster.tls cluster.insecure
          ssh.address ssh.port
          backup.interval backup.folder backup.keep
          kubernetes.enabled kubernetes.server kubernetes.config kubernetes.service.networks
          kubernetes.pod.networks kubernetes.dns.servers kubernetes.tenant.links kubernetes.secondary
          kubernetes.dns.domain
          """);

  /** Variables that only the commands read. */
  static final Set<String> VARIABLES =
      words(
          """
          HEDDLE_ETC HEDDLE_HEAP HEDDLE_JAVA_HOME HEDDLE_JAVA_OPTS HEDDLE_JVM_FLAGS
          HEDDLE_LOG_LEVEL HEDDLE_LOG_CONSOLE
          HEDDLE_SERVER HEDDLE_SERVER_NAME HEDDLE_TOKEN_FILE HEDDLE_CA HEDDLE_CERTIFICATE HEDDLE_KEY
          """);

  /** Variables that Kubernetes sets for a service named "heddle" or "heddle-…". */
  private static final Pattern KUBERNETES =
      Pattern.compile(
          "HEDDLE_\\w*(SERVICE_(HOST|PORT)|PORT_\\d+_)\\w*=.*|\\w+=(tcp|udp|sctp)://.*");

  private UnknownSettings() {}

  private static Set<String> words(String text) {
    return Set.of(text.strip().split("\\s+"));
  }

  /**
   * @param settings the names in the file
   * @param used the variables to which the file refers
   * @param environment all environment variables
   * @return a message for each name without effect
   */
  static List<String> of(
      Collection<String> settings, Collection<String> used, Map<String, String> environment) {
    var messages = new ArrayList<String>();
    for (var name : new TreeSet<>(settings)) {
      if (!SETTINGS.contains(name)) {
        messages.add("the setting " + name + " is unknown and has no effect");
      }
    }
    for (var name : new TreeSet<>(environment.keySet())) {
      if (name.startsWith("HEDDLE_")
          && !used.contains(name)
          && !VARIABLES.contains(name)
          && !KUBERNETES.matcher(name + "=" + environment.get(name)).matches()) {
        messages.add("the variable " + name + " is unknown and has no effect");
      }
    }
    return messages;
  }
}
