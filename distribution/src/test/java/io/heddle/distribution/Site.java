package io.heddle.distribution;

import io.heddle.distribution.Guide.Step;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The machines that the guides of the manual presuppose, in one network of the lab. Each has a
 * shell, and files and processes of its own. Needs root.
 *
 * <p>The machine "controller" has the Debian package and systemd, but has not started the service.
 * Two commands of the guides are replaced, because the machines have neither a mirror nor an SSH
 * server: {@code apt-get install} checks that the packages are installed, and {@code scp} copies
 * from the controller's files.
 */
final class Site implements AutoCloseable {
  private static final int OVSDB_PORT = 6640;

  /** Arguments: the folder for the machine's files, the installed package, the scripts. */
  private static final String CONTROLLER =
      """
      mkdir "$0/etc" && cp -a "$1/etc/heddle" "$1/etc/default" "$0/etc/" &&
      exec "$2/installed" "$1" sh -c '
        mount --bind "$0/etc/heddle" /etc/heddle && mount --bind "$0/etc/default" /etc/default &&
        exec "$1/booted" --same-network bash' "$0" "$2"
      """;

  /** Argument: a folder for the machine's files. All its processes end with the shell. */
  private static final String MACHINE =
      """
      mount -t tmpfs none "$0" && mkdir "$0/etc" "$0/work" &&
      mount -t overlay -o "lowerdir=/etc,upperdir=$0/etc,workdir=$0/work" none /etc &&
      mount -t tmpfs none /srv && mount -t tmpfs none /run/netns &&
      mount -t tmpfs -o mode=755 none /usr/local/sbin &&
      exec unshare --pid --kill-child --mount-proc bash
      """;

  private final LabHosts lab;
  private final Path folder;
  private final Map<String, Shell> shells = new LinkedHashMap<>();

  /** An empty site, with its files in this folder. */
  Site(Path folder) throws Exception {
    this.lab = LabHosts.up(OVSDB_PORT);
    this.folder = folder;
  }

  /** Adds the machine "controller". */
  void controller(String address) throws Exception {
    controller("controller", address);
  }

  /** Adds a machine like "controller", for a member of a cluster. */
  void controller(String name, String address) throws Exception {
    var debian = DebianPackage.get();
    connect(name, address);
    var shell = open(name, CONTROLLER, debian.installed(), DebianPackage.SCRIPTS);
    shell.succeed(
        """
            apt-get() { [ "$*" = 'install -y ./%s' ] && systemctl start heddle; }
            echo 'HEDDLE_JAVA_OPTS="%s"' >>/etc/default/heddle
            """
            .formatted(debian.file().getFileName(), QuickStart.JAVA_OPTIONS));
  }

  /** Adds a machine without Open vSwitch. */
  void machine(String name, String address) throws Exception {
    connect(name, address);
    openMachine(name);
  }

  /** Adds a host as Debian's Open vSwitch leaves it, but with the lab's userspace datapath. */
  void host(String name, String address) throws Exception {
    lab.call("host", name, address, "--no-join", "--mtu", "1500");
    openMachine(name)
        .succeed(
            """
            ovs-vsctl set Open_vSwitch . external_ids:ovn-bridge-datapath-type=netdev \\
              external_ids:system-id="$(cat /proc/sys/kernel/random/uuid)" external_ids:hostname=%s
            ovs-vsctl add-br br-ex -- set Bridge br-ex datapath_type=netdev
            """
                .formatted(name));
  }

  /** Joins hosts to a created cluster at the same time, by invitations of a member. */
  void join(String member, String... hosts) throws Exception {
    on(member)
        .succeed(
            "for host in %s; do heddlectl invite host $host >/tmp/$host.join 2>/dev/null & done; wait"
                .formatted(String.join(" ", hosts)));
    for (var host : hosts) {
      var command = on(member).succeed("cat /tmp/" + host + ".join").strip();
      on(host).succeed("mkdir -p \"$OVS_SYSCONFDIR/openvswitch\"; (" + command + " --timer no) &");
    }
    for (var host : hosts) {
      on(host).succeed("wait $!");
    }
  }

  /** The command that an invitation prints. The machines have no systemd for its timer. */
  String invitation(String member, String arguments) throws Exception {
    return on(member).succeed("heddlectl invite " + arguments + " 2>/dev/null").strip()
        + " --timer no";
  }

  LabHosts lab() {
    return lab;
  }

  Shell on(String machine) {
    if (!shells.containsKey(machine)) {
      throw new AssertionError("there is no machine " + machine);
    }
    return shells.get(machine);
  }

  /**
   * Runs the steps of a page. Commands without printed output run once and must succeed. Those with
   * output only look at the result, so they are repeated until it appears, as a user would.
   *
   * @param omitted the beginning of each step that needs programs which the site lacks
   */
  void follow(String page, String... omitted) throws Exception {
    var remaining = new ArrayList<>(List.of(omitted));
    for (var step : Guide.steps(page)) {
      if (!remaining.isEmpty() && step.commands().startsWith(remaining.get(0))) {
        remaining.remove(0);
      } else if (step.excerpt().isEmpty()) {
        on(step.machine()).succeed(step.commands());
      } else {
        awaitOutput(step);
      }
    }
    if (!remaining.isEmpty()) {
      throw new AssertionError(page + " has no step that begins with " + remaining.get(0));
    }
  }

  /** Repeats commands until they print the excerpt. */
  void awaitOutput(Step step) throws Exception {
    long deadline = System.nanoTime() + Instance.PATIENCE.toNanos();
    while (true) {
      var output = on(step.machine()).run(step.commands()).output();
      if (step.isShownBy(output)) {
        return;
      }
      if (System.nanoTime() > deadline) {
        throw new AssertionError(
            "%sdoes not print\n%sbut\n%s\nProblems: %s"
                .formatted(
                    step.commands(),
                    step.excerpt().orElseThrow(),
                    output,
                    shells.values().iterator().next().run("heddlectl problems").output()));
      }
      Thread.sleep(500);
    }
  }

  /** Creates a network namespace in the network of the hosts' tunnels. */
  private void connect(String name, String address) throws Exception {
    lab.call("seat", name);
    lab.call("exec", "net", "ip", "link", "set", "m-" + name, "master", "underlay");
    lab.call("exec", name, "ip", "address", "add", address + "/24", "dev", "mgmt0");
  }

  private Shell openMachine(String name) throws Exception {
    var shell = open(name, MACHINE);
    shell.succeed(
        """
        apt-get() { [ "$1 $2" = 'install -y' ] && dpkg --status "${@:3}" >/dev/null; }
        scp() { cp -- "${@/#root@192.0.2.10:/%s}"; }
        """
            .formatted(folder.resolve("controller")));
    return shell;
  }

  private Shell open(String name, String script, Path... arguments) throws IOException {
    var files = Files.createDirectory(folder.resolve(name));
    var bash = lab.command("exec", name, "unshare", "--mount", "sh", "-c", script, "" + files);
    List.of(arguments).forEach(argument -> bash.command().add(argument.toString()));
    // Settings of the user who runs the tests, such as a proxy, do not apply there.
    bash.environment().keySet().removeIf(key -> !key.equals("PATH") && !key.startsWith("LAB_"));
    var shell = new Shell(bash, folder.resolve(name + ".log"));
    shells.put(name, shell);
    return shell;
  }

  @Override
  public void close() throws IOException, InterruptedException {
    try (lab) {
      for (var shell : shells.values()) {
        shell.close();
      }
    }
  }
}
