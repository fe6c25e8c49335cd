package io.heddle.it.lab;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;

/** A host of the lab: its own ovsdb-server and ovs-vswitchd in a network namespace. */
public record Host(Lab lab, String name) {

  /** One of a host's two cables. */
  public enum Cable {
    /** To the controller. */
    MANAGEMENT,
    /** To the other hosts, for tunnels. */
    UNDERLAY
  }

  /** The address of its management cable, from which it connects to the controller. */
  public String managementAddress() {
    return lab.call("address", name).strip();
  }

  /** Runs a program on the host and returns its output; throws an exception if it fails. */
  public String run(String... words) {
    List<String> line = new ArrayList<>(List.of("exec", name));
    line.addAll(List.of(words));
    return lab.call(line.toArray(String[]::new));
  }

  /** Runs a shell script with the programs of a host that has {@code --disk}. */
  public String onDisk(String script) {
    var encoded = Base64.getEncoder().encodeToString(script.getBytes(StandardCharsets.UTF_8));
    return run("sh", "-c", "disk sh -ec \"$(echo " + encoded + " | base64 -d)\"");
  }

  /** Starts a program on the host. */
  public RunningProgram start(String... words) {
    return lab.start(name, words);
  }

  /** Runs ovs-vsctl with these arguments. */
  public String vsctl(String... words) {
    return run(with("ovs-vsctl", words));
  }

  /** Runs ovs-ofctl with OpenFlow 1.3 and these arguments. */
  public String ofctl(String... words) {
    return run(with("ovs-ofctl", with("-OOpenFlow13", words)));
  }

  /** Runs ovs-appctl for ovs-vswitchd with these arguments. */
  public String appctl(String... words) {
    return run(with("ovs-appctl", words));
  }

  /**
   * The flows of a bridge as ovs-ofctl dump-flows prints them, one per line, without its heading.
   */
  public List<String> flows(String bridge) {
    return ofctl("dump-flows", bridge)
        .lines()
        .map(String::strip)
        .filter(line -> line.startsWith("cookie="))
        .toList();
  }

  /** Connects a host to the controller that was started with --no-join. */
  public void join() {
    lab.call("join", name);
  }

  /** Lets packets wait instead of getting lost while the host updates its cached flows. */
  public void steady() {
    lab.call("steady", name);
  }

  /** kill -9. */
  public void killVswitchd() {
    lab.call("ovs", name, "kill-vswitchd");
  }

  public void startVswitchd() {
    lab.call("ovs", name, "start-vswitchd");
  }

  /** kill -9. */
  public void killOvsdb() {
    lab.call("ovs", name, "kill-ovsdb");
  }

  public void startOvsdb() {
    lab.call("ovs", name, "start-ovsdb");
  }

  /** Adds a cable to another host: an interface {@code to-NAME} on each of the two. */
  public void wire(Host other) {
    lab.call("wire", name, other.name);
  }

  /** Pulls a cable. */
  public void unplug(Cable cable) {
    lab.call("link", name, cable.name().toLowerCase(Locale.ROOT), "down");
  }

  /** Plugs a cable in again. */
  public void plug(Cable cable) {
    lab.call("link", name, cable.name().toLowerCase(Locale.ROOT), "up");
  }

  /** Cuts the underlay between two hosts. Both still reach all others, unless these are cut too. */
  public void separate(Host other) {
    for (var host : List.of(this, other)) {
      lab.call("exec", "net", "bridge", "link", "set", "dev", "u-" + host.name, "isolated", "on");
    }
  }

  /**
   * Receives samples by IPFIX on the host's loopback address.
   *
   * @param pairs the number of different pairs of IDs after which it ends
   * @return the observation domain ID and the observation point ID of each pair, with a space
   *     between them
   */
  public List<String> receiveSamples(int port, int pairs) {
    return run(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-cp",
            System.getProperty("java.class.path"),
            IpfixReceiver.class.getName(),
            "" + port,
            "" + pairs)
        .lines()
        .toList();
  }

  /** Starts tcpdump on the host's cable to the underlay. */
  public Capture capture(String filter) {
    return Capture.start(lab, "net", "u-" + name, filter);
  }

  /** Starts tcpdump on an interface of the host. */
  public Capture capture(String device, String filter) {
    return Capture.start(lab, name, device, filter);
  }

  /** Stops the host and deletes it with its VMs. */
  public void remove() {
    lab.call("remove-host", name);
  }

  private static String[] with(String first, String... more) {
    List<String> words = new ArrayList<>(List.of(first));
    words.addAll(List.of(more));
    return words.toArray(String[]::new);
  }
}
