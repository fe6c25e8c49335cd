package io.heddle.kubernetes.api;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.client.informers.cache.Cache;
import io.fabric8.kubernetes.client.informers.cache.ItemStore;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.Fields;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;

/**
 * An informer's store that keeps only the names of objects, and passes their relevant fields on. An
 * event handler would get them later, so that a synchronised informer would not mean a complete
 * list.
 */
final class ForwardingStore implements ItemStore<GenericKubernetesResource> {
  private final ObjectKind kind;
  private final BiConsumer<ObjectId, Optional<ClusterObject>> sink;
  private final Map<String, ObjectId> ids = new ConcurrentHashMap<>();

  ForwardingStore(ObjectKind kind, BiConsumer<ObjectId, Optional<ClusterObject>> sink) {
    this.kind = kind;
    this.sink = sink;
  }

  @Override
  public String getKey(GenericKubernetesResource object) {
    return Cache.metaNamespaceKeyFunc(object);
  }

  @Override
  public GenericKubernetesResource put(String key, GenericKubernetesResource object) {
    var fields = fields(object);
    var id = ObjectId.of(kind, fields);
    sink.accept(id, kind.read(fields).map(ClusterObject.class::cast));
    return stub(ids.put(key, id));
  }

  @Override
  public GenericKubernetesResource remove(String key) {
    var id = ids.remove(key);
    if (id != null) {
      sink.accept(id, Optional.empty());
    }
    return stub(id);
  }

  void clear() {
    List.copyOf(ids.keySet()).forEach(this::remove);
  }

  @Override
  public Stream<String> keySet() {
    return ids.keySet().stream();
  }

  @Override
  public Stream<GenericKubernetesResource> values() {
    return ids.values().stream().map(ForwardingStore::stub);
  }

  @Override
  public int size() {
    return ids.size();
  }

  @Override
  public GenericKubernetesResource get(String key) {
    return stub(ids.get(key));
  }

  @Override
  public boolean isFullState() {
    return false;
  }

  private static Fields fields(GenericKubernetesResource object) {
    var written = object.getMetadata();
    var metadata = new HashMap<String, Object>();
    metadata.put("namespace", written.getNamespace());
    metadata.put("name", written.getName());
    metadata.put("uid", written.getUid());
    metadata.put("creationTimestamp", written.getCreationTimestamp());
    metadata.put("deletionTimestamp", written.getDeletionTimestamp());
    metadata.put("finalizers", written.getFinalizers());
    metadata.put("resourceVersion", written.getResourceVersion());
    metadata.put("labels", written.getLabels());
    metadata.put("annotations", written.getAnnotations());
    var all = new HashMap<>(object.getAdditionalProperties());
    all.put("metadata", metadata);
    return Fields.of(all);
  }

  /** Returns an object with nothing but its name. The informer expects null for none. */
  static GenericKubernetesResource stub(ObjectId id) {
    if (id == null) {
      return null;
    }
    var metadata = new ObjectMeta();
    metadata.setNamespace(id.namespace().isEmpty() ? null : id.namespace());
    metadata.setName(id.name());
    var object = new GenericKubernetesResource();
    object.setMetadata(metadata);
    return object;
  }
}
