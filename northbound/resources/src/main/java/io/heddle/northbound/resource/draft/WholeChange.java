package io.heddle.northbound.resource.draft;

import com.google.protobuf.Message;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.value.Claims;
import io.heddle.v1.Acl;
import io.heddle.v1.ResourceChange;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** A change of resources, as the code for one kind of resource sees it. */
public interface WholeChange {
  ResourceChange change();

  /**
   * @param subject such as "port vm1"
   */
  boolean writes(String subject);

  /** Whether the request itself writes or removes a resource. */
  boolean names(String subject);

  /** The requested fields of a resource, if the change writes it. */
  Optional<Message> wanted(String subject);

  /** Whether the row is new. */
  boolean creates(String uuid);

  /** The rows before the change. */
  Rows base();

  /** The rows with all earlier steps of the change. */
  Rows rows();

  Claims claims();

  /** Returns the same value for a name during the whole change. */
  <T> T once(Class<T> type, String name, Supplier<T> first);

  /** Refuses to change a resource of another owner, unless the change takes it over. */
  void checkOwner(String subject, String former, String owner);

  /** Checks the implied rows of a rule, even if its own ACLs stay as they are. */
  void implyRule(String name);

  /**
   * The same for the targets of the default-deny ACLs among these, which may have lost their rules.
   */
  void implyTargets(List<Stored<Acl>> acls);

  /** The same for a network. */
  void implyNetwork(String name);

  /** The same for the ports of a network. */
  void implyPorts(String network);

  void schedule(Phase phase, Draft draft, Runnable work);

  void follow(Draft cause, Message dependent);

  /** Returns the row's UUID. */
  String put(Stored<?> old, Message row);

  void delete(Stored<?> old);

  void note(String line);
}
