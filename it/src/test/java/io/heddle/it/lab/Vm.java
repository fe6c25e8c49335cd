package io.heddle.it.lab;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A VM of the lab: a namespace whose eth0 is connected to its host's integration bridge. */
public record Vm(Lab lab, String name) {
  private static final Duration PATIENCE = Duration.ofSeconds(120);
  private static final int ANSWER_WITHIN_SECONDS = 1;
  private static final Duration OFTEN = Duration.ofMillis(100);

  /** Time for the last answers to arrive. */
  private static final Duration ANSWERS = Duration.ofSeconds(5);

  private static final Duration FIRST_ANSWER = Duration.ofSeconds(20);

  /** Much more than the first window of a stream, in the syntax of iperf3. */
  private static final String DATA = "4M";

  private static final Pattern RECEIVED =
      Pattern.compile(
          "\"sum_received\":\\s*\\{[^}]*\"bits_per_second\":\\s*([0-9.eE+]+)", Pattern.DOTALL);

  /** Runs a program in the VM and returns its output; throws an exception if it fails. */
  public String run(String... words) {
    List<String> line = new ArrayList<>(List.of("exec", name));
    line.addAll(List.of(words));
    return lab.call(line.toArray(String[]::new));
  }

  /** Runs a program in the VM and returns its output, whatever its exit status. */
  public String tryRun(String... words) {
    return lab.tryIn(name, PATIENCE, words).output();
  }

  /** The address of a machine outside the virtual networks, at which controllers reach it. */
  public String managementAddress() {
    return lab.call("address", name).strip();
  }

  /** Starts a program in the VM. */
  public RunningProgram start(String... words) {
    return lab.start(name, words);
  }

  /**
   * Starts a daemon of systemd in the VM, although systemd itself does not run there.
   *
   * @param run a folder that the daemon sees as /run, with its settings
   */
  public RunningProgram startSystemd(Path run, String... words) {
    // Daemons wait for udev unless /sys is read-only.
    var steps = "mount --bind $0 /run && mount -t sysfs -o ro sys /sys && cd / && exec \"$@\"";
    var line = new ArrayList<>(List.of("unshare", "--mount", "sh", "-c", steps, run.toString()));
    line.addAll(List.of(words));
    return start(line.toArray(String[]::new));
  }

  /**
   * Sends UDP packets from many ports, one after the other.
   *
   * @param first the first source port
   * @param packets the number of packets from each port
   */
  public void connect(String address, int port, int first, int ports, int packets) {
    var words = new ArrayList<>(java(UdpConnections.class));
    words.addAll(List.of(address, "" + port, "" + first, "" + ports, "" + packets));
    run(words.toArray(String[]::new));
  }

  /** The command line of a Java program of the lab. */
  private static List<String> java(Class<?> program) {
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-cp",
        System.getProperty("java.class.path"),
        program.getName());
  }

  /** Joins multicast groups and receives their UDP packets for a port. */
  public GroupListener join(int port, String... groups) {
    var words = new ArrayList<>(java(GroupMember.class));
    words.add("" + port);
    words.addAll(List.of(groups));
    return GroupListener.start(lab, name, words.toArray(String[]::new));
  }

  /**
   * Sends packets to an address, one per interval. If any was answered, it waits for the last
   * answer no longer than twice the slowest round trip, or one interval.
   */
  public Ping ping(String address, int packets, Duration interval) {
    return Ping.parse(ping(address, packets, interval, "-W", "" + ANSWER_WITHIN_SECONDS));
  }

  /**
   * Sends packets to an address, one per interval, until this number is answered. A slow answer
   * from a busy machine does not count as a loss.
   */
  public Ping pingAnswered(String address, int packets, Duration interval) {
    long seconds = interval.multipliedBy(packets).plus(ANSWERS).toSeconds();
    return Ping.upToLastAnswer(ping(address, packets, interval, "-w", "" + seconds));
  }

  private String ping(String address, int packets, Duration interval, String... options) {
    var words = new ArrayList<>(pinging(interval));
    words.addAll(List.of("-c", "" + packets));
    words.addAll(List.of(options));
    words.add(address);
    var deadline = PATIENCE.plus(interval.multipliedBy(packets));
    return lab.tryIn(name, deadline, words.toArray(String[]::new)).output();
  }

  /** Whether one packet to an address is answered within a second. */
  public boolean reaches(String address) {
    return ping(address, 1, Duration.ofSeconds(1)).received() == 1;
  }

  /**
   * Sends a single packet to an address.
   *
   * @throws AssertionError if it is not answered, however slow the machine is
   */
  public void assertReaches(String address) {
    var output = ping(address, 1, Duration.ofSeconds(1), "-W", "" + FIRST_ANSWER.toSeconds());
    if (Ping.parse(output).received() == 0) {
      throw new AssertionError(
          "the first packet from " + name + " is lost\n" + output + "\n" + lab.status());
    }
  }

  /**
   * Waits until an address answers.
   *
   * @throws IllegalStateException if the deadline passes
   */
  public void awaitReaches(String address, Duration deadline) {
    long end = System.nanoTime() + deadline.toNanos();
    // With -w, ping sends packets until one is answered, but an ICMP error ends it.
    while (Ping.parse(ping(address, 1, OFTEN, "-w", "" + deadline.toSeconds())).received() == 0) {
      if (System.nanoTime() > end) {
        throw new IllegalStateException(
            name + " does not reach " + address + " within " + deadline + "\n" + lab.status());
      }
    }
  }

  /** Sends one packet per interval to an address until the ping is stopped. */
  public RunningPing startPing(String address, Duration interval) {
    var words = new ArrayList<>(pinging(interval));
    words.addAll(List.of("-D", address));
    return new RunningPing(lab.start(name, words.toArray(String[]::new)));
  }

  /** With short intervals ping does not sleep but spins, so it runs at the lowest priority. */
  private static List<String> pinging(Duration interval) {
    return List.of("nice", "-n", "19", "ping", "-n", "-i", seconds(interval));
  }

  /**
   * Sends some megabytes over TCP to another VM and returns the throughput in bit/s.
   *
   * @param address an address of the other VM
   * @throws IllegalStateException if the stream stalls
   */
  public double throughput(Vm receiver, String address) {
    return iperf(receiver, address, "-n", DATA);
  }

  /**
   * Runs iperf3 with another VM as its server and returns the throughput in bit/s.
   *
   * @param address an address of the other VM
   * @param options of the client, for instance {@code "-t", "10", "-R"}
   * @throws IllegalStateException if the stream stalls
   */
  public double iperf(Vm server, String address, String... options) {
    try (RunningProgram listener = lab.start(server.name(), "iperf3", "-s", "-1", "--forceflush")) {
      listener.await(output -> output.contains("Server listening"), PATIENCE);
      var connect = Long.toString(PATIENCE.toMillis() / 2);
      var words =
          new ArrayList<>(List.of("iperf3", "-J", "--connect-timeout", connect, "-c", address));
      words.addAll(List.of(options));
      Command.Result result = lab.tryIn(name, PATIENCE, words.toArray(String[]::new));
      Matcher received = RECEIVED.matcher(result.output());
      if (result.status() != 0 || !received.find()) {
        throw new IllegalStateException("iperf3 failed:\n" + result.output());
      }
      return Double.parseDouble(received.group(1));
    }
  }

  /** Starts tcpdump in the VM. */
  public Capture capture(String filter) {
    return capture("eth0", filter);
  }

  /** Starts tcpdump on an interface of the VM. */
  public Capture capture(String device, String filter) {
    return Capture.start(lab, name, device, filter);
  }

  /** Disconnects the VM and connects it to another host. */
  public void moveTo(Host host) {
    lab.call("move-vm", name, host.name());
  }

  /** Moves the running VM to another host, as a live migration does. */
  public void migrateTo(Host host) {
    lab.call("migrate-vm", name, host.name());
  }

  /** Begins a live migration: the host gets an interface of the VM. */
  public void prepareAt(Host host) {
    lab.call("prepare-vm", name, host.name());
  }

  /** Lets the VM go on at that interface and announce itself. Its old interface stays. */
  public void resume() {
    lab.call("resume-vm", name);
  }

  /**
   * Ends a live migration: the VM resumes at the host of {@link #prepareAt}, and leaves the old
   * one.
   */
  public void finishAt(Host host) {
    lab.call("finish-vm", name, host.name());
  }

  /** Disconnects and deletes the VM. */
  public void remove() {
    lab.call("remove-vm", name);
  }

  private static String seconds(Duration interval) {
    return String.format(Locale.ROOT, "%.3f", interval.toNanos() / 1e9);
  }
}
