package io.heddle.it.oracle;

import io.heddle.it.lab.Command;
import io.heddle.it.packets.DummySwitch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The groups by which one of OVN's switches chooses back ends and next hops. They hash, whereas the
 * tracer takes the first member. So all buckets but one get the weight 0.
 */
final class SelectGroups {
  private static final String BUCKET = ",bucket=";

  private SelectGroups() {}

  /**
   * Makes services use their first back end, and all other groups the given bucket. OVN and Heddle
   * order next hops differently, so a caller has to try those.
   *
   * @param bucket counts from 0, and starts again in groups that have fewer
   * @return the most buckets that one of the other groups has
   */
  static int choose(DummySwitch own, int bucket) {
    int most = 0;
    var groups = ofctl(own, "dump-groups").lines().map(String::strip);
    for (var group : groups.filter(line -> line.contains("type=select")).toList()) {
      var parts = group.split(BUCKET, -1);
      int buckets = parts.length - 1;
      if (buckets < 2) {
        continue;
      }
      boolean service = group.contains("nat(dst=");
      int chosen = service ? 0 : bucket % buckets;
      most = Math.max(most, service ? 0 : buckets);
      var weighted = new StringBuilder(parts[0]);
      for (int i = 0; i < buckets; i++) {
        var weight = i == chosen ? ",weight:100," : ",weight:0,";
        weighted.append(BUCKET).append(parts[i + 1].replaceFirst(",(weight:\\d+,)?", weight));
      }
      if (!group.contentEquals(weighted)) {
        ofctl(own, "mod-group", weighted.toString());
      }
    }
    return most;
  }

  private static String ofctl(DummySwitch own, String verb, String... arguments) {
    var bridge = own.folder().resolve("br-int.mgmt").toString();
    var command = new ArrayList<>(List.of("ovs-ofctl", "-OOpenFlow15", "--no-names", verb, bridge));
    command.addAll(List.of(arguments));
    return Command.run(command, Map.of(), Rpc.PATIENCE);
  }
}
