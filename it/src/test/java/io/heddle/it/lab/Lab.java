package io.heddle.it.lab;

import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Real Open vSwitch hosts in network namespaces, for tests. Uses the script {@code it/lab/lab},
 * which also works by hand and describes how hosts and VMs are built. Needs root.
 *
 * <p>Labs of parallel test runs are isolated from each other. If a test run is killed, the next lab
 * removes its lab.
 */
public final class Lab implements AutoCloseable {
  /** The default port of the controller's OVSDB listener. */
  public static final int DEFAULT_OVSDB_PORT = 6640;

  /** An emulated host starts in 10 s on an idle machine, but takes much longer on a busy one. */
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  private static final SecureRandom RANDOM = new SecureRandom();

  private final Path script;
  private final Map<String, String> environment;

  private Lab(Path script, Map<String, String> environment) {
    this.script = script;
    this.environment = environment;
  }

  /**
   * Creates an empty lab whose hosts connect to the controller's OVSDB listener on the default
   * port.
   */
  public static Lab up() {
    return up(DEFAULT_OVSDB_PORT);
  }

  /**
   * Creates an empty lab whose hosts connect to the controller's OVSDB listener on this TCP port.
   */
  public static Lab up(int ovsdbPort) {
    String prefix = "t" + Integer.toString(RANDOM.nextInt(1 << 30), 36);
    Map<String, String> environment =
        Map.of("LAB_PREFIX", prefix, "LAB_OWNER", Long.toString(ProcessHandle.current().pid()));
    Lab lab = new Lab(findScript(), environment);
    lab.call("up", "--ovsdb-port", Integer.toString(ovsdbPort));
    return lab;
  }

  /** The IPv4 address of this machine at which the lab's hosts reach the controller. */
  public String controllerAddress() {
    return call("address").strip();
  }

  /**
   * Starts a host and connects it to the controller.
   *
   * @param name also its system-id; at most 11 letters and digits
   * @param underlayAddress the local address of its tunnels, IPv4 or IPv6
   * @param options of {@code lab host}, for instance {@code "--encap", "geneve,vxlan"}
   */
  public Host host(String name, String underlayAddress, String... options) {
    call(words("host", name, underlayAddress, options));
    return new Host(this, name);
  }

  /**
   * Starts a VM and connects it to a host's integration bridge, for which it waits.
   *
   * @param addresses with prefix lengths, separated by commas; "-" for none
   * @param options of {@code lab vm}, for instance {@code "--gateway", "10.0.0.1"}
   */
  public Vm vm(
      String name, Host host, String ifaceId, String mac, String addresses, String... options) {
    List<String> words = new ArrayList<>(List.of("vm", name, host.name(), ifaceId, mac, addresses));
    words.addAll(List.of(options));
    call(words.toArray(String[]::new));
    return new Vm(this, name);
  }

  /**
   * Creates a network namespace for a controller, with an address of its own.
   *
   * @param name at most 11 letters and digits
   */
  public ControllerNamespace seat(String name) {
    call("seat", name);
    return new ControllerNamespace(this, name, call("address", name).strip());
  }

  /**
   * Creates a machine outside the virtual networks, which has no cable to them yet.
   *
   * @param name at most 11 letters and digits
   */
  public Vm outside(String name) {
    call("seat", name);
    return new Vm(this, name);
  }

  /**
   * Adds a cable between a host or machine and a machine outside: an interface {@code to-NAME} on
   * each of the two.
   */
  public void wire(String name, Vm outside) {
    call("wire", name, outside.name());
  }

  /** Connects a machine outside with the underlay, as {@code phys0} with this IPv4 address. */
  public void vtep(Vm outside, String address) {
    call("vtep", outside.name(), address);
  }

  /**
   * From now on a machine, host or seat gets no packets from another one on the management network,
   * or gets them again.
   */
  public void deaf(String name, String from, boolean deaf) {
    call("deaf", name, from, deaf ? "on" : "off");
  }

  /** The variables by which programs beside the script find this lab. */
  public Map<String, String> environment() {
    return environment;
  }

  /** The path of a program beside the script. */
  public String program(String name) {
    return script.resolveSibling(name).toString();
  }

  /**
   * Creates a machine for a controller.
   *
   * @param name at most 11 letters and digits
   * @param disk the size of its disk, for instance "128m"
   */
  public Machine machine(String name, String disk) {
    call("machine", name, disk);
    return new Machine(this, name);
  }

  /** Deletes all VMs, and all hosts except those with these names. */
  public void clear(List<String> kept) {
    var words = new ArrayList<>(List.of("clear"));
    words.addAll(kept);
    call(words.toArray(String[]::new));
  }

  /** A readable summary of what is running. */
  public String status() {
    return call("status");
  }

  /** Stops and deletes everything. */
  @Override
  public void close() {
    call("down");
  }

  /** Runs a subcommand of the script and returns its output. */
  String call(String... words) {
    return Command.run(commandLine(words), environment, PATIENCE);
  }

  /** Runs a program on a host or VM and returns its output and exit status. */
  Command.Result tryIn(String place, Duration deadline, String... words) {
    return Command.runToAnyEnd(commandLine(words("exec", place, words)), environment, deadline);
  }

  /** The start of a command line that runs a program on a host, VM or machine. */
  List<String> inside(String place) {
    var line = new ArrayList<>(List.of("env"));
    environment.forEach((name, value) -> line.add(name + "=" + value));
    line.addAll(commandLine("exec", place));
    return line;
  }

  /** Starts a program on a host or VM, or in the namespace of the cables between them ("net"). */
  RunningProgram start(String place, String... words) {
    return RunningProgram.start(commandLine(words("exec", place, words)), environment);
  }

  /** The start of a command line that runs a program on a host, VM or seat. */
  List<String> prefix(String place) {
    var line = new ArrayList<String>(List.of("env"));
    environment.forEach((name, value) -> line.add(name + "=" + value));
    line.addAll(commandLine("exec", place));
    return line;
  }

  private List<String> commandLine(String... words) {
    List<String> line = new ArrayList<>(List.of(script.toString()));
    line.addAll(List.of(words));
    return line;
  }

  private static String[] words(String first, String second, String... more) {
    List<String> words = new ArrayList<>(List.of(first, second));
    words.addAll(List.of(more));
    return words.toArray(String[]::new);
  }

  private static String[] words(String first, String second, String third, String... more) {
    List<String> words = new ArrayList<>(List.of(first, second, third));
    words.addAll(List.of(more));
    return words.toArray(String[]::new);
  }

  private static Path findScript() {
    for (Path folder = Path.of("").toAbsolutePath(); folder != null; folder = folder.getParent()) {
      Path script = folder.resolve("it/lab/lab");
      if (Files.isExecutable(script)) {
        return script;
      }
    }
    throw new IllegalStateException("no it/lab/lab in or above " + Path.of("").toAbsolutePath());
  }
}
