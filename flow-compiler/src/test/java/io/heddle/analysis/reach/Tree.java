package io.heddle.analysis.reach;

import io.heddle.analysis.reach.NetworkPlan.Patch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/** The links between switches that carry frames: each link that joins two separate parts. */
record Tree(List<Patch> patches) {
  static Tree of(NetworkPlan plan) {
    var group = new HashMap<String, String>();
    plan.switches().forEach(name -> group.put(name, name));
    var carrying = new ArrayList<Patch>();
    for (var patch : plan.patches()) {
      var one = group.get(patch.one());
      var other = group.get(patch.other());
      if (patch.enabled() && patch.mutual() && !one.equals(other)) {
        group.replaceAll((name, of) -> of.equals(other) ? one : of);
        carrying.add(patch);
      }
    }
    return new Tree(carrying);
  }

  /** The links of a switch. */
  List<Patch> of(String network) {
    return patches.stream()
        .filter(p -> p.one().equals(network) || p.other().equals(network))
        .toList();
  }

  String across(Patch patch, String network) {
    return patch.one().equals(network) ? patch.other() : patch.one();
  }
}
