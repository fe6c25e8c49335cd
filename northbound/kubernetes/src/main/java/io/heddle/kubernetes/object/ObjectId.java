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

  /** Names one of several objects into which Heddle divides this one. */
  public ObjectId variant(String suffix) {
    return new ObjectId(kind, namespace, name + "@" + suffix);
  }

  /** Undoes {@link #variant}. */
  public ObjectId origin() {
    int end = name.indexOf('@');
    return end < 0 ? this : new ObjectId(kind, namespace, name.substring(0, end));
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
