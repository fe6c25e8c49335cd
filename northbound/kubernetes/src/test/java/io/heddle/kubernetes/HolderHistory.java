package io.heddle.kubernetes;

import static io.heddle.kubernetes.SimulatedApi.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.heddle.kubernetes.object.ObjectKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The part of the model of {@link RandomEditsTest} about the addresses of nodes, and the address of
 * a pool. It reads notes as the nodes do.
 */
final class HolderHistory {
  static final String ADDRESS = "198.51.100.250";

  private final SimulatedApi api;

  /** The nodes that have held the address, by their addresses in the pod network. */
  private final List<String> holders = new ArrayList<>();

  HolderHistory(SimulatedApi api) {
    this.api = api;
  }

  void forget() {
    holders.clear();
  }

  /** The segments of an open connection must find each earlier holder, at its present address. */
  void check() {
    var addresses = new HashMap<String, String>();
    var notes = new HashMap<String, JsonObject>();
    for (var id : api.ids().stream().filter(one -> one.kind() == ObjectKind.NODE).toList()) {
      var node = api.get(id).orElseThrow();
      var own =
          at(node, "spec").getAsJsonArray("podCIDRs").get(0).getAsString().replace("0/24", "2");
      var address =
          at(node, "status").getAsJsonArray("addresses").get(0).getAsJsonObject().get("address");
      addresses.put(own, address.getAsString());
      var all = api.traced.notes("k8s.node/" + id.name());
      assertEquals("[" + address + "]", all.get("heddle-host:addresses:" + id.name()));
      all.entrySet().stream()
          .filter(note -> note.getKey().contains(":floating:") && note.getValue().contains(ADDRESS))
          .forEach(
              note ->
                  notes.put(
                      own,
                      JsonParser.parseString(note.getValue())
                          .getAsJsonArray()
                          .get(0)
                          .getAsJsonObject()));
    }
    holders.retainAll(addresses.keySet());
    var holder = notes.keySet().stream().filter(node -> isHolder(node, notes.get(node))).toList();
    assertTrue(holder.size() <= 1, () -> "the holders are " + holder);
    holders.removeAll(holder);
    for (var node : holder) {
      var chain = former(notes.get(node));
      for (var earlier : holders) {
        assertEquals(
            addresses.get(earlier),
            chain.get(earlier),
            "the former holder " + earlier + " in " + notes);
        assertEquals(notes.get(node), notes.get(earlier), "the note of " + earlier);
      }
    }
    holders.addAll(holder);
  }

  private static boolean isHolder(String node, JsonObject note) {
    return note.getAsJsonArray("nodes").asList().stream()
        .limit(1)
        .map(JsonElement::getAsString)
        .anyMatch(node::equals);
  }

  private static Map<String, String> former(JsonObject note) {
    var gateways = new HashMap<String, String>();
    if (note.has("former")) {
      for (var one : note.getAsJsonArray("former")) {
        gateways.put(
            one.getAsJsonObject().get("node").getAsString(),
            one.getAsJsonObject().get("gateway").getAsString());
      }
    }
    return gateways;
  }
}
