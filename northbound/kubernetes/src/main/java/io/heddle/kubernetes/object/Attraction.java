package io.heddle.kubernetes.object;

import io.heddle.model.net.Quoted;
import java.util.function.Consumer;

/**
 * The way in which packets for an address are brought to a node.
 *
 * @param layer2 whether by ARP and neighbour discovery; otherwise by BGP
 * @param nodes the nodes that may receive them
 */
public record Attraction(boolean layer2, Selector nodes) {
  static Attraction read(Fields spec, Consumer<String> faults) {
    var way = spec.at("announce").text("Layer2");
    if (!way.equals("Layer2") && !way.equals("BGP")) {
      faults.accept("announce must be Layer2 or BGP, not " + Quoted.of(way));
    }
    return new Attraction(!way.equals("BGP"), Selector.read(spec.at("nodeSelector"), faults));
  }
}
