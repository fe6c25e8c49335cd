package io.heddle.northbound.resource;

import com.google.protobuf.Message;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.v1.FloatingResource;
import io.heddle.v1.ResourceChange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Collects the refusals of a change, and leaves out those that follow from an earlier one. */
final class Mistakes {
  /** Maximum number of mistakes in one refusal. */
  static final int REPORTED = 20;

  private final List<CommandFailure> failures = new ArrayList<>();

  /** The names of the resources that have failed. */
  private final Set<String> failed = new HashSet<>();

  /** Whether an entry of unknown name is missing in the change. */
  private final boolean incomplete;

  /** Includes the mistakes that are left out. */
  private int count;

  /** Begins with what the client has found. */
  Mistakes(ResourceChange change) {
    Fields.given(change.getMistake()).map(CommandFailure::invalid).ifPresent(this::add);
    change.getUnreadList().forEach(this::addName);
    incomplete = any() && change.getUnreadList().contains("");
  }

  boolean any() {
    return !failures.isEmpty();
  }

  int count() {
    return count;
  }

  void add(CommandFailure failure) {
    count++;
    failures.add(failure);
    if (failures.size() >= REPORTED) {
      report();
    }
  }

  /** Adds the failure of a resource, unless it names another one that has failed. */
  void add(CommandFailure failure, Resources.Typed<?> resource) {
    if (!any()
        || failure.reason() == Reason.INVALID
        || (words(resource.wanted()).noneMatch(failed::contains)
            && !(needsAnyName(resource) && failure.reason() == Reason.NOT_FOUND))) {
      add(failure);
    }
    addName(name(resource));
  }

  /**
   * Whether a missing entry may be the one that a resource needs. Any port can have a virtual IP.
   */
  private boolean needsAnyName(Resources.Typed<?> resource) {
    return incomplete
        || (resource.wanted() instanceof FloatingResource floating
            && floating.getPort().contains("/")
            && !failed.isEmpty());
  }

  /**
   * Adds the failure of a step that needs other resources, unless an earlier mistake may be its
   * cause.
   */
  void addConsequence(CommandFailure failure, String place) {
    if (!any() || (!incomplete && words(failure.getMessage()).noneMatch(failed::contains))) {
      add(failure.at(place));
    } else {
      count++;
    }
  }

  /** Records that the resource or row with this name is not as the change wants it. */
  void addName(String name) {
    Fields.given(name).ifPresent(failed::add);
  }

  /** Whether the file may have a resource or row with this name, although the change lacks it. */
  boolean mayBeUnread(String name) {
    return any() && (incomplete || failed.contains(name));
  }

  /** Whether a resource names one that has failed. */
  boolean concern(Resources.Typed<?> resource) {
    return any() && words(resource.wanted()).anyMatch(failed::contains);
  }

  /** Empty for a floating IP, and for a rule without a name. */
  static String name(Resources.Typed<?> resource) {
    var field = resource.wanted().getDescriptorForType().findFieldByName("name");
    return field == null ? "" : resource.wanted().getField(field).toString();
  }

  private static Stream<String> words(Object value) {
    return switch (value) {
      case Message message -> message.getAllFields().values().stream().flatMap(Mistakes::words);
      case List<?> list -> list.stream().flatMap(Mistakes::words);
      default -> Stream.of(value.toString().split("[,:;/\"\\s]+", -1));
    };
  }

  /** Throws them, if there are any. */
  void report() {
    if (any()) {
      throw CommandFailure.all(failures);
    }
  }
}
