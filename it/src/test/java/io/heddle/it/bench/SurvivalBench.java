package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.print;

import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.survival.Addresses;
import io.heddle.it.survival.Conversations;
import io.heddle.it.survival.Event;
import io.heddle.it.survival.SurvivalNetwork;
import io.heddle.model.FreePort;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the connections that survive each {@link Event}, of 432, under Heddle as distributed and
 * then under OVN. The properties {@code heddle.bench.*} choose the {@code events}, the IP {@code
 * versions} and the {@code sides}, as lists with commas, and the number of Heddle's {@code
 * members}. {@code incus=true} adds the base rules of Incus.
 */
class SurvivalBench {
  private static final Duration LIMIT = Duration.ofSeconds(15);
  private static final int EACH = 12;
  private static final int MEMBERS = Integer.getInteger("heddle.bench.members", 1);

  private enum Side {
    HEDDLE,
    OVN
  }

  @TempDir Path folder;

  private static <T extends Enum<T>> List<T> chosen(String name, Class<T> type, List<T> usual) {
    return Optional.ofNullable(System.getProperty("heddle.bench." + name))
        .map(
            list ->
                Stream.of(list.toUpperCase(Locale.ROOT).split(",", -1))
                    .map(word -> Enum.valueOf(type, word))
                    .toList())
        .orElse(usual);
  }

  @Test
  @Timeout(3_600)
  void besideOvn() throws Exception {
    var sides = chosen("sides", Side.class, List.of(Side.values()));
    if (sides.contains(Side.HEDDLE)) {
      underHeddle();
    }
    if (sides.contains(Side.OVN) && !OvnCentral.isInstalled()) {
      print("OVN is not installed here (ovn-central, ovn-host), so nothing stands beside it");
    } else if (sides.contains(Side.OVN)) {
      try (var ovn = new OvnLab()) {
        count("OVN", ovn.lab(), ovn.northbound(), OptionalInt.empty(), ovn::host);
      }
    }
  }

  private void underHeddle() throws Exception {
    int manager = FreePort.next();
    var members = new ArrayList<Distribution>();
    try (var lab = Lab.up(manager)) {
      var names = IntStream.rangeClosed(1, MEMBERS).mapToObj(n -> "m" + n).toList();
      var all = names.stream().map(name -> name + "=127.0.0.1:" + FreePort.next()).toList();
      for (var name : names) {
        var settings = new HashMap<String, String>();
        for (var setting : List.of("OPENFLOW", "OPENFLOW_ADVERTISED", "OVSDB")) {
          settings.put("HEDDLE_" + setting + "_ADDRESS", lab.controllerAddress());
        }
        settings.put("HEDDLE_OVSDB_PORT", "" + (members.isEmpty() ? manager : FreePort.next()));
        if (MEMBERS > 1) {
          settings.put("HEDDLE_CLUSTER_MEMBER", name);
          settings.put("HEDDLE_CLUSTER_MEMBERS", String.join(",", all));
          settings.put("HEDDLE_CLUSTER_INSECURE", "true");
        }
        members.add(new Distribution(Files.createDirectory(folder.resolve(name)), settings));
      }
      members.forEach(Distribution::awaitReady);
      // ovn-nbctl searches the leader.
      var servers = members.stream().map(one -> "tcp:127.0.0.1:" + one.northbound).toList();
      var api = OptionalInt.of(members.get(0).grpc);
      count("Heddle", lab, String.join(",", servers), api, lab::host);
    } finally {
      for (var member : members) {
        member.close();
      }
    }
  }

  private void count(
      String side,
      Lab lab,
      String northbound,
      OptionalInt api,
      BiFunction<String, String, Host> host)
      throws Exception {
    var hosts =
        new SurvivalNetwork.Hosts(
            List.of(host.apply("gw1", "192.0.2.1"), host.apply("gw2", "192.0.2.2")),
            host.apply("hv1", "192.0.2.3"),
            host.apply("hv2", "192.0.2.4"),
            host.apply("hv3", "192.0.2.5"));
    var versions = chosen("versions", Addresses.class, List.of(Addresses.IPV4));
    var network = new SurvivalNetwork(lab, northbound, hosts, versions);
    if (Boolean.getBoolean("heddle.bench.incus")) {
      network.addBaseRulesOfIncus();
    }
    api.ifPresent(network.gateways()::useApi);
    var conversations = new Conversations(network, folder, EACH);
    for (var event : chosen("events", Event.class, List.of(Event.values()))) {
      var result = conversations.across(event, LIMIT);
      print(
          "%s, %s: %d of %d survive, %d are reset, %d get datagrams of another VM; lost: %s",
          side,
          event,
          result.survivors(),
          result.all().size(),
          result.reset().size(),
          result.foreign().size(),
          result.losses());
      network.awaitOutside();
    }
  }
}
