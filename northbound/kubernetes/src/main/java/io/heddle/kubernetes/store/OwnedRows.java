package io.heddle.kubernetes.store;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.MapEntry;
import com.google.protobuf.Message;
import io.heddle.model.analysis.KubernetesMarks;
import io.heddle.model.schema.Kind;
import io.heddle.model.schema.Row;
import io.heddle.model.schema.Schema;
import io.heddle.v1.Acl;
import io.heddle.v1.AddressSet;
import io.heddle.v1.BgpRoute;
import io.heddle.v1.ChassisTemplateVar;
import io.heddle.v1.DhcpOptions;
import io.heddle.v1.DomainSet;
import io.heddle.v1.GatewayChassis;
import io.heddle.v1.LoadBalancer;
import io.heddle.v1.LoadBalancerGroup;
import io.heddle.v1.LogicalRouter;
import io.heddle.v1.LogicalRouterPolicy;
import io.heddle.v1.LogicalRouterPort;
import io.heddle.v1.LogicalSwitch;
import io.heddle.v1.LogicalSwitchPort;
import io.heddle.v1.Nat;
import io.heddle.v1.PortGroup;
import io.heddle.v1.Qos;
import io.heddle.v1.StaticRoute;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Distinguishes the watcher's rows from those of other clients. */
public final class OwnedRows {
  /** The key in {@code external_ids} that names the owner of a row. */
  public static final String OWNER = KubernetesMarks.OWNER;

  /** Load balancer groups have no {@code external_ids}, so their names begin with this. */
  public static final String GROUP_PREFIX = "k8s.heddle.io/";

  /** The kinds that the watcher writes. A row refers only to earlier kinds. */
  static final List<Kind> KINDS =
      Stream.<Class<? extends Message>>of(
              LogicalRouter.class,
              ChassisTemplateVar.class,
              LoadBalancer.class,
              LoadBalancerGroup.class,
              LogicalSwitch.class,
              LogicalRouterPort.class,
              GatewayChassis.class,
              Nat.class,
              DhcpOptions.class,
              StaticRoute.class,
              BgpRoute.class,
              AddressSet.class,
              PortGroup.class,
              LogicalRouterPolicy.class,
              DomainSet.class,
              Acl.class,
              Qos.class,
              LogicalSwitchPort.class)
          .map(type -> Schema.rows().kind(type))
          .toList();

  private static final String IDS = "external_ids";

  private static final Map<Descriptor, FieldDescriptor> ID_FIELDS =
      KINDS.stream()
          .map(kind -> kind.prototype().getDescriptorForType().findFieldByName(IDS))
          .filter(Objects::nonNull)
          .collect(Collectors.toMap(FieldDescriptor::getContainingType, field -> field));

  private OwnedRows() {}

  public static boolean isOwned(Row row) {
    if (row.value() instanceof LoadBalancerGroup group) {
      return group.getName().startsWith(GROUP_PREFIX);
    }
    return KINDS.contains(row.kind())
        && row.kind().column(IDS).elements(row.value()).stream()
            .anyMatch(entry -> ((MapEntry<?, ?>) entry).getKey().equals(OWNER));
  }

  static Message marked(Message.Builder row, String owner) {
    var ids = ID_FIELDS.get(row.getDescriptorForType());
    if (ids != null) {
      var entry = row.newBuilderForField(ids);
      entry.setField(ids.getMessageType().findFieldByNumber(1), OWNER);
      entry.setField(ids.getMessageType().findFieldByNumber(2), owner);
      row.addRepeatedField(ids, entry.build());
    }
    return row.build();
  }
}
