package io.heddle.it.bench;

import static io.heddle.it.bench.BenchFigures.print;

import io.heddle.it.LabMember;
import io.heddle.it.LabMember.Ports;
import io.heddle.it.lab.Host;
import io.heddle.it.lab.Lab;
import io.heddle.it.survival.Addresses;
import io.heddle.it.survival.Conversations;
import io.heddle.it.survival.Event;
import io.heddle.it.survival.SurvivalNetwork;
import io.heddle.model.FreePort;
import io.heddle.northbound.access.AccessControl;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the connections that survive each {@link Event}, of 432, under Heddle and then under OVN.
 * The properties {@code heddle.bench.*} choose the {@code events}, the IP {@code versions} and the
 * {@code sides}, as lists with commas, and the number of Heddle's {@code members}.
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
    var ports = Stream.generate(Ports::free).limit(MEMBERS).toList();
    var members = new ArrayList<LabMember>();
    var threads = Executors.newCachedThreadPool();
    try (var lab = Lab.up(ports.get(0).ovsdb())) {
      // No member is ready before there is a majority.
      for (var started : threads.invokeAll(starts(ports, lab.controllerAddress()))) {
        members.add(started.get());
      }
      // ovn-nbctl searches the leader.
      var all = ports.stream().map(one -> "tcp:127.0.0.1:" + one.northbound()).toList();
      count("Heddle", lab, String.join(",", all), OptionalInt.of(ports.get(0).grpc()), lab::host);
    } finally {
      threads.shutdown();
      for (var member : members) {
        member.close();
      }
    }
  }

  private List<Callable<LabMember>> starts(List<Ports> ports, String address) {
    var all = new ArrayList<String>();
    ports.forEach(one -> all.add("m" + all.size() + "=" + FreePort.next()));
    var starts = new ArrayList<Callable<LabMember>>();
    for (var own : ports) {
      var name = "m" + starts.size();
      var member =
          Optional.of(Stream.concat(Stream.of(name, address), all.stream()).toList())
              .filter(arguments -> MEMBERS > 1)
              .map(LabMember.Member::of);
      starts.add(
          () ->
              new LabMember(
                  folder.resolve(name),
                  own,
                  Optional.empty(),
                  AccessControl.withoutFile(),
                  member));
    }
    return starts;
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
