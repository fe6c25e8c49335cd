package io.heddle.kubernetes.store;

import com.google.protobuf.Message;
import io.heddle.kubernetes.object.ObjectId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The rows that one owner needs, and the reasons why it cannot be realised. An owner is a
 * Kubernetes object, or something that several of them share.
 *
 * @param owner such as "Pod shop/web-0"
 * @param subject the object that gets the events about the faults
 */
public record Part(
    String owner, Optional<Subject> subject, Map<UUID, Message> rows, List<String> faults) {
  /** An object with its UID. */
  public record Subject(ObjectId id, String uid) {}

  /** Returns an empty part to fill. */
  public static Part of(String owner) {
    return new Part(owner, Optional.empty(), new LinkedHashMap<>(4), new ArrayList<>(0));
  }

  /** Returns an empty part to fill. */
  public static Part of(ObjectId id, String uid) {
    var subject = Optional.of(new Subject(id, uid));
    return new Part(id.toString(), subject, new LinkedHashMap<>(4), new ArrayList<>(0));
  }

  /** Adds a row, with the mark of its owner. */
  public void add(UUID uuid, Message.Builder row) {
    rows.put(uuid, OwnedRows.marked(row, owner));
  }
}
