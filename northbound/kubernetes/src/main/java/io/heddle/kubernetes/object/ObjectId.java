package io.heddle.kubernetes.object;

/**
 * The name of a Kubernetes object.
 *
 * @param namespace empty for kinds without namespaces
 */
public record ObjectId(ObjectKind kind, String namespace, String name) {
  public static ObjectId of(ObjectKind kind, Fields object) {
    var metadata = object.at("metadata");
    return new ObjectId(kind, metadata.at("namespace").text(), metadata.at("name").text());
  }

  /** Returns "NAMESPACE/NAME", or the name alone. */
  public String path() {
    return namespace.isEmpty() ? name : namespace + "/" + name;
  }

  @Override
  public String toString() {
    return kind.text() + " " + path();
  }
}
