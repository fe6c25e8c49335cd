package io.heddle.kubernetes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.fail;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.ToNumberPolicy;
import io.heddle.kubernetes.object.ClusterObject;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.ObjectKind;
import io.heddle.kubernetes.store.Patch;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * An API server in front of a {@link TracedCluster}. It has UIDs, versions, finalizers and garbage
 * collection, and applies Heddle's patches. It refuses no edit, as without the chart's policies.
 */
final class SimulatedApi {
  private static final Gson JSON =
      new GsonBuilder().setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE).create();
  private static final int ROUNDS = 8;

  TracedCluster traced = new TracedCluster();

  private final Map<ObjectId, JsonObject> objects = new LinkedHashMap<>();
  private final Set<ObjectId> unsent = new LinkedHashSet<>();
  private int version;

  static ObjectId id(ObjectKind kind, String path) {
    int slash = path.indexOf('/');
    return new ObjectId(kind, path.substring(0, Math.max(0, slash)), path.substring(slash + 1));
  }

  /** Returns the object below these keys, which it creates if necessary. */
  static JsonObject at(JsonObject object, String... path) {
    var part = object;
    for (var key : path) {
      if (!part.has(key)) {
        part.add(key, new JsonObject());
      }
      part = part.getAsJsonObject(key);
    }
    return part;
  }

  Optional<JsonObject> get(ObjectId id) {
    return Optional.ofNullable(objects.get(id));
  }

  List<ObjectId> ids() {
    return List.copyOf(objects.keySet());
  }

  String uid(ObjectId id) {
    return get(id).map(one -> at(one, "metadata").get("uid").getAsString()).orElse("");
  }

  /** Creates objects, or replaces the labels, annotations and specification of existing ones. */
  void apply(String yaml) {
    for (var written : Manifests.parse(yaml)) {
      var id = Manifests.id(written);
      var object = JSON.toJsonTree(written).getAsJsonObject();
      var metadata = at(object, "metadata");
      var old = objects.get(id);
      metadata.addProperty("uid", "uid-" + version);
      metadata.addProperty("creationTimestamp", "%09d".formatted(version));
      if (old != null) {
        for (var key : List.of("uid", "creationTimestamp", "finalizers", "deletionTimestamp")) {
          Optional.ofNullable(at(old, "metadata").get(key))
              .ifPresent(one -> metadata.add(key, one));
        }
        if (!object.has("status")) {
          object.add("status", at(old, "status"));
        }
      }
      objects.put(id, object);
      changed(id);
    }
  }

  void edit(ObjectId id, Consumer<JsonObject> edit) {
    if (objects.containsKey(id)) {
      edit.accept(objects.get(id));
      changed(id);
    }
  }

  /** Deletes an object as soon as it has no finalizers. */
  void delete(ObjectId id) {
    edit(id, object -> at(object, "metadata").addProperty("deletionTimestamp", "now"));
  }

  void deleteByForce(ObjectId id) {
    edit(id, object -> at(object, "metadata").remove("finalizers"));
    delete(id);
  }

  /** Sends the changes to Heddle and applies its patches, until both have ended. */
  void settle() {
    for (int round = 0; round < ROUNDS; round++) {
      traced.cluster.update(take());
      var patches = new ArrayList<>(traced.cluster.reconciler().patches());
      patches.sort(Comparator.comparing(patch -> patch.target() + " " + patch.verb()));
      patches.forEach(this::write);
      if (unsent.isEmpty()) {
        return;
      }
    }
    fail("the patches do not settle: " + traced.cluster.reconciler().patches());
  }

  /** Starts a controller that has missed the latest changes. */
  void restart() {
    traced.cluster.restartWith(take());
    settle();
  }

  void loseStore() {
    traced.cluster.close();
    traced = new TracedCluster();
    unsent.addAll(objects.keySet());
    restart();
  }

  private void changed(ObjectId id) {
    unsent.add(id);
    var metadata = at(objects.get(id), "metadata");
    metadata.addProperty("resourceVersion", "" + ++version);
    if (metadata.has("deletionTimestamp")
        && (!metadata.has("finalizers") || metadata.getAsJsonArray("finalizers").isEmpty())) {
      var owner = "\"uid\":\"" + uid(id) + '"';
      objects.remove(id);
      ids().stream()
          .filter(one -> one.kind() == ObjectKind.ATTACHMENT_DEFINITION)
          .filter(
              one -> ("" + at(objects.get(one), "metadata").get("ownerReferences")).contains(owner))
          .forEach(this::delete);
    }
  }

  private Map<ObjectId, Optional<ClusterObject>> take() {
    var taken = new LinkedHashMap<ObjectId, Optional<ClusterObject>>();
    for (var id : unsent) {
      taken.put(id, Optional.empty());
      get(id)
          .ifPresent(one -> taken.putAll(TestCluster.read(List.of(JSON.fromJson(one, Map.class)))));
    }
    unsent.clear();
    return taken;
  }

  private void write(Patch patch) {
    var id = patch.target();
    var body = JSON.toJsonTree(patch.body()).getAsJsonObject();
    if (patch.verb() == Patch.Verb.DELETE) {
      delete(id);
    } else if (patch.verb() == Patch.Verb.CREATE) {
      if (objects.putIfAbsent(id, body) == null) {
        at(body, "metadata").addProperty("uid", "uid-" + version);
        changed(id);
      }
    } else if (isCurrent(id, at(body, "metadata"))) {
      var metadata = at(objects.get(id), "metadata");
      var finalizers = at(body, "metadata").getAsJsonArray("finalizers");
      assertFalse(
          metadata.has("deletionTimestamp")
              && finalizers != null
              && !metadata.getAsJsonArray("finalizers").asList().containsAll(finalizers.asList()),
          "a deleted object gets a finalizer");
      edit(id, object -> merge(object, body));
    }
  }

  private boolean isCurrent(ObjectId id, JsonObject demanded) {
    if (!objects.containsKey(id)) {
      return false;
    }
    var metadata = at(objects.get(id), "metadata");
    assertEquals(metadata.get("uid"), demanded.asMap().getOrDefault("uid", metadata.get("uid")));
    return !demanded.has("resourceVersion")
        || demanded.get("resourceVersion").equals(metadata.get("resourceVersion"));
  }

  private static void merge(JsonObject object, JsonObject patch) {
    for (Map.Entry<String, JsonElement> field : patch.entrySet()) {
      if (field.getValue().isJsonObject()) {
        merge(at(object, field.getKey()), field.getValue().getAsJsonObject());
      } else {
        object.add(field.getKey(), field.getValue());
      }
    }
  }
}
