package io.heddle.northbound.client.doctor;

import io.grpc.StatusRuntimeException;
import io.heddle.client.HeddleClient;
import io.heddle.northbound.client.argument.Connector;
import io.heddle.runtime.BackgroundTasks;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import picocli.CommandLine;

/**
 * Collects the evidence. If the first member misses others, it asks these directly: the fault may
 * be the first member's own, and only a failed member knows its cause.
 */
final class Inquiry {
  private Inquiry() {}

  static Evidence of(HeddleClient client, CommandLine line) {
    var first = Evidence.collect(client, line.getCommandSpec());
    if (first.cluster().getMembersList().stream().allMatch(first::answers)) {
      return first;
    }
    var calls =
        servers(first, client.server(), line)
            .map(
                server ->
                    CompletableFuture.supplyAsync(
                        () -> ask(server, line),
                        task -> BackgroundTasks.daemon("doctor").newThread(task).start()))
            .toList();
    var byMember = new LinkedHashMap<>(Map.of(first.cluster().getSelf(), first));
    calls.stream()
        .flatMap(call -> call.join().stream())
        .filter(other -> other.cluster().getCluster().equals(first.cluster().getCluster()))
        .forEach(other -> byMember.putIfAbsent(other.cluster().getSelf(), other));
    var best = byMember.values().stream().filter(Evidence::hasMajority).findFirst().orElse(first);
    return best.cluster().getMembersList().stream()
        .filter(member -> !best.answers(member))
        .flatMap(member -> Stream.ofNullable(byMember.get(member.getName())))
        .reduce(best, Evidence::with);
  }

  /** Members do not know each other's ports for the API, but these are usually equal. */
  private static Stream<String> servers(Evidence first, String asked, CommandLine line) {
    var port = asked.substring(asked.lastIndexOf(':'));
    var members =
        first.cluster().getMembersList().stream()
            .filter(
                member ->
                    !member.getName().equals(first.cluster().getSelf())
                        && !member.getAddress().isEmpty())
            .map(member -> member.getAddress().replaceFirst(":\\d+$", ""))
            .map(
                host ->
                    (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + port);
    return Stream.concat(
            Stream.of(Connector.of(line).server().split(",", -1)).map(String::strip), members)
        .filter(server -> !server.isEmpty() && !server.equals(asked))
        .distinct();
  }

  private static Optional<Evidence> ask(String server, CommandLine line) {
    try (var client = Connector.of(line).connect(line, server)) {
      return Optional.of(Evidence.collect(client, line.getCommandSpec()));
    } catch (StatusRuntimeException | CommandLine.ParameterException unreachable) {
      return Optional.empty();
    }
  }
}
