package io.heddle.it.packets;

import static io.heddle.it.packets.SwitchFolder.words;

import com.google.common.io.MoreFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Checks that ovs-ofctl can read the flows and groups that it prints, and that they keep their
 * meaning. ovs-save depends on that, and one unreadable flow costs all others. The printed lines
 * are added to a spare switch, which must then have the same {@link EncodedTables}.
 */
final class PrintedFlows implements Closeable {
  /** ovs-save takes the highest version of the bridge. 1.4 prints flows as 1.3 does. */
  private static final List<String> VERSIONS = List.of("-OOpenFlow13", "-OOpenFlow15");

  /** Counters, and the values of addresses, registers and notes. Masks and numbers remain. */
  private static final Pattern VALUES =
      Pattern.compile(
          "(duration|n_packets|n_bytes|priority)=[\\d.]+|(?<=[=:])(0x\\p{XDigit}++|\\p{XDigit}*+[.:][\\p{XDigit}.:]++)");

  private static final Pattern METER = Pattern.compile("actions=meter:(\\d+)");
  private static final String BRIDGE = "br-int.mgmt";

  private final SwitchFolder spare;
  private final Set<String> meters = new HashSet<>();

  /** The forms and cookies that have passed. To save time, one flow of each form is checked. */
  private final Set<String> passed = new HashSet<>();

  PrintedFlows() throws IOException {
    var folder = Files.createTempDirectory("heddle-printed-");
    this.spare =
        new SwitchFolder(folder, DummySwitch.Version.INSTALLED.schema(), "punix:" + folder + "/s");
    Runtime.getRuntime().addShutdownHook(new Thread(spare::kill));
    spare.daemon(
        "ovs-vswitchd",
        spare.database(),
        "--enable-dummy=system",
        "--disable-system",
        "--disable-system-route");
    spare.vsctl(words("add-br br-int -- set Bridge br-int datapath_type=dummy fail_mode=secure"));
    ofctl(spare.path(), "add-tlv-map", "{class=0x102,type=0x80,len=4}->tun_metadata0");
  }

  /**
   * Checks the flows of new forms, and with them all groups.
   *
   * @param dump the present flows of the switch
   */
  void require(DummySwitch host, String dump) {
    var fresh = new HashSet<String>();
    var cookies = new HashSet<String>();
    for (var line : dump.lines().filter(one -> one.contains("cookie=")).toList()) {
      // Learned flows have the cookie of the flow that learns them.
      var flow = cookie(line) + line.substring(line.indexOf(" table="), line.indexOf(" n_packets"));
      if (!passed.contains(flow)) {
        fresh.add(flow);
        var form = VALUES.matcher(line).replaceAll("");
        if (!passed.contains(form) && fresh.add(form)) {
          cookies.add(cookie(line));
        }
      }
    }
    if (!cookies.isEmpty()) {
      var original = EncodedTables.of(host.folder().resolve(BRIDGE));
      VERSIONS.forEach(version -> requireEqual(original, copy(host, version, cookies), version));
    }
    passed.addAll(fresh);
  }

  private static String cookie(String line) {
    return line.substring(0, line.indexOf(',') + 1);
  }

  /** Gives the spare switch the groups and these flows, and returns their lines. */
  private List<String> copy(DummySwitch host, String version, Set<String> cookies) {
    var lines = new ArrayList<>(List.of("flow delete table=255", "group delete group_id=all"));
    ofctl(host.folder(), "dump-groups", version)
        .lines()
        .filter(line -> line.contains("group_id="))
        .forEach(line -> lines.add("group add" + line));
    ofctl(host.folder(), "dump-flows", version, "--no-stats")
        .lines()
        .filter(line -> cookies.contains(cookie(line)))
        .forEach(line -> lines.add("flow add" + line));
    lines.stream()
        .flatMap(line -> METER.matcher(line).results())
        .map(meter -> "meter=" + meter.group(1) + ",kbps,band=type=drop,rate=1")
        .filter(meters::add)
        .forEach(meter -> ofctl(spare.path(), "add-meter", meter, version));
    try {
      Files.write(spare.path().resolve("printed"), lines);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    ofctl(spare.path(), "bundle", spare.path("printed"), version);
    return lines;
  }

  private void requireEqual(Set<EncodedTables.Entry> original, List<String> lines, String version) {
    for (var entry : EncodedTables.of(spare.path().resolve(BRIDGE))) {
      if (!original.contains(entry)) {
        throw new AssertionError(
            ("ovs-ofctl " + version + " reads this with another meaning:\n")
                + lines.stream().filter(line -> line.contains(entry.name() + ",")).toList()
                + ("\nread:    " + entry.bytes())
                + "\nprinted: "
                + original.stream().filter(one -> one.name().equals(entry.name())).toList());
      }
    }
  }

  private String ofctl(Path folder, String command, String... words) {
    var all = new ArrayList<>(List.of("ovs-ofctl", "--no-names", command));
    all.add(folder.resolve(BRIDGE).toString());
    all.addAll(List.of(words));
    return spare.run(all.toArray(String[]::new));
  }

  @Override
  public void close() throws IOException {
    spare.kill();
    MoreFiles.deleteRecursively(spare.path());
  }
}
