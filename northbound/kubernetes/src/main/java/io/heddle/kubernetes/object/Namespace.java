package io.heddle.kubernetes.object;

import java.util.HashMap;
import java.util.Map;

/**
 * A namespace.
 *
 * @param labels always include {@link #NAME}
 */
public record Namespace(Map<String, String> labels) implements ClusterObject {
  /** The label with the name of a namespace. */
  public static final String NAME = "kubernetes.io/metadata.name";

  static Namespace read(Fields object) {
    var labels = new HashMap<>(object.at("metadata", "labels").map());
    labels.put(NAME, object.at("metadata", "name").text());
    return new Namespace(Map.copyOf(labels));
  }
}
