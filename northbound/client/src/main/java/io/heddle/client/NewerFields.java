package io.heddle.client;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.heddle.v1.ResourceChange;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The fields of resources that a member of the last release would ignore without an error. */
final class NewerFields {
  private static final Map<String, Set<String>> BY_MESSAGE =
      Map.of(
          "ResourceChange",
          Set.of("pruned_owners", "save_plan", "mistake"),
          "Resource",
          Set.of("guard", "row"),
          "NetworkResource",
          Set.of("vlan", "with_router", "dhcp", "pool", "routes", "peers", "domain", "records"),
          "PortResource",
          Set.of("further_addresses", "virtual_ips", "egress_kbps", "ingress_kbps"),
          "GroupResource",
          Set.of("addresses"),
          "RuleResource",
          Set.of("log"));

  private NewerFields() {}

  /** The name of one that a change has. */
  static Optional<String> in(ResourceChange change) {
    var resources =
        Stream.concat(change.getResourcesList().stream(), change.getAbsentList().stream());
    return Stream.concat(Stream.of(change), resources.flatMap(NewerFields::withKind))
        .flatMap(message -> message.getAllFields().keySet().stream())
        .filter(
            field ->
                BY_MESSAGE
                    .getOrDefault(field.getContainingType().getName(), Set.of())
                    .contains(field.getName()))
        .map(FieldDescriptor::getName)
        .findFirst();
  }

  private static Stream<Message> withKind(Message resource) {
    var kinds = resource.getAllFields().values().stream().filter(Message.class::isInstance);
    return Stream.concat(Stream.of(resource), kinds.map(Message.class::cast));
  }
}
