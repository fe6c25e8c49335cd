package io.heddle.northbound.resource;

import com.google.protobuf.Message;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.failure.CommandFailure.Reason;
import io.heddle.northbound.resource.value.Fields;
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

  boolean any() {
    return !failures.isEmpty();
  }

  void add(CommandFailure failure) {
    failures.add(failure);
    if (failures.size() == REPORTED) {
      report();
    }
  }

  /** Adds the failure of a resource, unless it names another one that has failed. */
  void add(CommandFailure failure, Resources.Typed<?> resource) {
    if (failure.reason() == Reason.INVALID
        || words(resource.wanted()).noneMatch(failed::contains)) {
      add(failure);
    }
    var name = resource.wanted().getDescriptorForType().findFieldByName("name");
    Stream.ofNullable(name)
        .map(field -> resource.wanted().getField(field).toString())
        .flatMap(own -> Fields.given(own).stream())
        .forEach(failed::add);
  }

  private static Stream<String> words(Object value) {
    return switch (value) {
      case Message message -> message.getAllFields().values().stream().flatMap(Mistakes::words);
      case List<?> list -> list.stream().flatMap(Mistakes::words);
      default -> Stream.of(value.toString().split("[,:\\s]+", -1));
    };
  }

  /** Throws them, if there are any. */
  void report() {
    if (any()) {
      throw CommandFailure.all(failures);
    }
  }
}
