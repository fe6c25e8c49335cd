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
    String owner,
    Optional<Subject> subject,
    Map<UUID, Message> rows,
    List<String> faults,
    List<Patch> patches) {
  /** An object with its UID. */
  public record Subject(ObjectId id, String uid) {}

  /** Returns an empty part to fill. */
  public static Part of(String owner) {
    return empty(owner, Optional.empty());
  }

  /** Returns an empty part to fill. */
  public static Part of(ObjectId id, String uid) {
    return about(id.origin(), uid, id.toString());
  }

  /** Returns an empty part, for one of several topics of an object. */
  public static Part about(ObjectId id, String uid, String owner) {
    return empty(owner, Optional.of(new Subject(id, uid)));
  }

  private static Part empty(String owner, Optional<Subject> subject) {
    return new Part(owner, subject, new LinkedHashMap<>(4), new ArrayList<>(0), new ArrayList<>(0));
  }

  /** Adds a row, with the mark of its owner. */
  public void add(UUID uuid, Message.Builder row) {
    rows.put(uuid, OwnedRows.marked(row, owner));
  }

  /** Has the subject's status changed. */
  public void setStatus(Map<String, ?> status) {
    patches.add(Patch.status(subject.orElseThrow(), "its status", status));
  }
}
