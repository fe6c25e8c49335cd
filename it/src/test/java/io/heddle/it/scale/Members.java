package io.heddle.it.scale;

import static io.heddle.it.Northbound.await;
import static io.heddle.it.bench.BenchFigures.print;

import com.google.gson.JsonIOException;
import io.grpc.TlsChannelCredentials;
import io.heddle.it.bench.Distribution;
import io.heddle.it.bench.MembersClient;
import io.heddle.it.lab.Command;
import io.heddle.it.packets.DummySwitch;
import io.heddle.model.FreePort;
import io.heddle.tls.TlsFiles;
import io.heddle.v1.api.MemberStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;

/** Heddle as distributed: a single controller, or the members of a cluster on loopback. */
final class Members implements ControlPlane {
  static final Duration PATIENCE = Duration.ofMinutes(20);

  private static final String CLIENT = "operator";

  /** The role of the member that clients use: "leader", "follower", or empty for the first one. */
  private static final String VIA = System.getProperty("heddle.bench.via", "");

  private final Map<String, Distribution> running = new TreeMap<>();
  private final Map<String, Distribution> killed = new TreeMap<>();

  /** The files of the client and of each host; empty without TLS. */
  private final Map<String, TlsFiles> callers = new HashMap<>();

  private final Map<String, SSLContext> contexts = new HashMap<>();

  /** Starts members without TLS. */
  Members(Path folder, int count, Map<String, String> settings) throws Exception {
    this(folder, count, settings, List.of());
  }

  /**
   * Returns when each member has its share of the hosts.
   *
   * @param settings additional environment variables
   * @param secured the hosts that get certificates. If there are any, all endpoints need TLS
   */
  Members(Path folder, int count, Map<String, String> settings, List<HostPlan> secured)
      throws Exception {
    var certificates = new Certificates(folder.resolve("certificates"));
    var access = Files.writeString(folder.resolve("access"), "admin certificate " + CLIENT);
    if (!secured.isEmpty()) {
      secured.forEach(plan -> callers.put(plan.name(), certificates.caller(plan.name())));
      callers.put(CLIENT, certificates.caller(CLIENT));
      callers.forEach((name, files) -> contexts.put(name, Certificates.context(files)));
    }
    var names = IntStream.rangeClosed(1, count).mapToObj(n -> "m" + n).toList();
    var list =
        names.stream()
            .map(name -> name + "=127.0.0.1:" + FreePort.next())
            .collect(Collectors.joining(","));
    try {
      for (var name : names) {
        var all = new HashMap<>(settings);
        if (count > 1) {
          all.putAll(Map.of("HEDDLE_CLUSTER_MEMBER", name, "HEDDLE_CLUSTER_MEMBERS", list));
          all.put("HEDDLE_CLUSTER_INSECURE", "true");
        }
        if (!secured.isEmpty()) {
          all.putAll(tlsSettings(certificates.controller(name), access));
        }
        running.put(name, new Distribution(Files.createDirectories(folder.resolve(name)), all));
      }
      running.values().forEach(Distribution::awaitReady);
      try (var api = api()) {
        var even = names.stream().collect(Collectors.toMap(name -> name, name -> 100));
        await("equal shares", PATIENCE, () -> count == 1 || api.shares().equals(even));
      }
    } catch (Exception | AssertionError e) {
      close();
      throw e;
    }
  }

  /**
   * Lowers the priority of the members' threads. Real hosts have processors of their own, and
   * answer in time however busy the members are.
   */
  void yieldToHosts() throws IOException {
    for (var process : processes()) {
      var words = new ArrayList<>(List.of("renice", "-n", "10", "-p"));
      try (var threads = Files.list(Path.of("/proc", "" + process.pid(), "task"))) {
        threads.forEach(thread -> words.add(thread.getFileName().toString()));
      }
      // It fails for threads that have just ended.
      new ProcessBuilder(words)
          .redirectErrorStream(true)
          .redirectOutput(ProcessBuilder.Redirect.DISCARD)
          .start()
          .onExit()
          .join();
    }
  }

  MembersClient api() {
    var ports = running.values().stream().map(member -> member.grpc).toList();
    var files = callers.get(CLIENT);
    try {
      return files == null
          ? new MembersClient(ports)
          : new MembersClient(
              ports,
              TlsChannelCredentials.newBuilder()
                  .keyManager(files.certificate().file().toFile(), files.key().file().toFile())
                  .trustManager(files.authorities().file().toFile())
                  .build());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The first member. */
  Distribution first() {
    return running.values().iterator().next();
  }

  /** The manager that a host knows at first. */
  String manager() {
    int port = running.values().iterator().next().ovsdb;
    return (callers.isEmpty() ? "tcp" : "ssl") + ":127.0.0.1:" + port;
  }

  Optional<SSLContext> tlsOf(HostPlan plan) {
    return Optional.ofNullable(contexts.get(plan.name()));
  }

  @Override
  public NorthboundClient client() throws IOException {
    return new NorthboundClient(
        running.get(memberOfClients()).northbound,
        callers.isEmpty() ? SocketFactory.getDefault() : contexts.get(CLIENT).getSocketFactory());
  }

  private String memberOfClients() {
    if (VIA.isEmpty()) {
      return running.keySet().iterator().next();
    }
    try (var api = api()) {
      var leader = leader(api).orElseThrow();
      return running.keySet().stream()
          .filter(name -> VIA.equals(name.equals(leader) ? "leader" : "follower"))
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("no member is a " + VIA));
    }
  }

  /** What a client does; doing it twice must have the same result. */
  interface Session {
    void run(NorthboundClient client) throws IOException, InterruptedException;
  }

  /**
   * Runs it with a new client, and again whenever the member closes the connection. Members do that
   * if a commit takes too long, as it does while they are short of processors.
   */
  void persist(Session session) throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (true) {
      try (var client = client()) {
        session.run(client);
        return;
      } catch (NoSuchElementException | SocketException | SSLException | JsonIOException closed) {
        if (System.nanoTime() - start > PATIENCE.toNanos()) {
          throw closed;
        }
        print("a client connects again");
        Thread.sleep(100);
      }
    }
  }

  @Override
  public void adopt(DummySwitch host) {
    host.configure("set-manager", manager());
  }

  /** Gives a real host its certificate, if it needs one. */
  void secure(HostPlan plan, DummySwitch host) {
    var files = callers.get(plan.name());
    if (files != null) {
      host.configure(
          "set-ssl",
          files.key().file().toString(),
          files.certificate().file().toString(),
          files.authorities().file().toString());
    }
  }

  /** Waits until the bridges of so many hosts are connected to their owners. */
  void awaitHosts(int hosts) throws InterruptedException {
    long start = System.nanoTime();
    try (var api = api()) {
      for (long connected; (connected = api.connected()) != hosts; ) {
        if (System.nanoTime() - start > PATIENCE.toNanos()) {
          throw new IllegalStateException(connected + " of " + hosts + " hosts are connected");
        }
        // The answer lists all hosts.
        Thread.sleep(100 + 5L * hosts);
      }
    }
  }

  /** The leader, unless it was killed. */
  Optional<String> leader(MembersClient api) {
    return api.members().stream()
        .filter(MemberStatus::getLeads)
        .map(MemberStatus::getName)
        .filter(running::containsKey)
        .findFirst();
  }

  /** The OpenFlow ports of the members that run. */
  Set<Integer> openflowPorts() {
    return running.values().stream().map(member -> member.openflow).collect(Collectors.toSet());
  }

  /** Ends a member with SIGKILL. */
  void kill(String member) {
    killed.put(member, running.remove(member));
    killed.get(member).handle().destroyForcibly();
  }

  /** Kills all members and starts them again, without waiting for them. */
  void restart() {
    List.copyOf(running.keySet()).forEach(this::kill);
    revive();
  }

  /** Starts the killed members with their data and a low priority, without waiting for them. */
  void revive() {
    try {
      for (var member : List.copyOf(killed.keySet())) {
        killed.get(member).handle().onExit().join();
        running.put(member, killed.remove(member));
        running.get(member).startAgain();
      }
      yieldToHosts();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the largest heap that a member still uses after a full collection, in megabytes. */
  long liveMegabytes() {
    var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
    return processes().stream()
        .map(
            process ->
                Command.run(
                    List.of(jcmd, "" + process.pid(), "GC.class_histogram"), Map.of(), PATIENCE))
        .mapToLong(
            classes -> Long.parseLong(classes.substring(classes.lastIndexOf(' ')).strip()) >> 20)
        .max()
        .orElseThrow();
  }

  @Override
  public List<ProcessHandle> processes() {
    return running.values().stream().map(Distribution::handle).toList();
  }

  private static Map<String, String> tlsSettings(TlsFiles files, Path access) {
    var settings = new HashMap<String, String>();
    settings.put("HEDDLE_TLS_CERTIFICATE", files.certificate().file().toString());
    settings.put("HEDDLE_TLS_KEY", files.key().file().toString());
    settings.put("HEDDLE_TLS_AUTHORITIES", files.authorities().file().toString());
    settings.put("HEDDLE_ACCESS_FILE", access.toString());
    for (var endpoint :
        List.of("OPENFLOW", "OVSDB", "CLUSTER", "GRPC", "NORTHBOUND", "SOUTHBOUND")) {
      settings.put("HEDDLE_" + endpoint + "_TLS", "true");
    }
    return settings;
  }

  @Override
  public void close() {
    processes().forEach(ProcessHandle::destroyForcibly);
    processes().forEach(process -> process.onExit().join());
  }
}
