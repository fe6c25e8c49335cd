package io.heddle.feature.balancer;

import io.heddle.engine.Domain;
import io.heddle.engine.Reads;
import io.heddle.engine.Relation;
import io.heddle.feature.balancer.Services.Source;
import io.heddle.feature.l3.RouterZones;
import io.heddle.framework.pipeline.SwitchNeeds;
import io.heddle.framework.pipeline.SwitchNeeds.Need;
import io.heddle.framework.plan.Layer;
import io.heddle.framework.topology.Presence;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;

/** What services require of the switches, routers and chassis that have them. */
final class ServiceNeeds {
  private static final Relation<UUID, Need> OF_SWITCHES =
      SwitchNeeds.of("NEEDS_OF_SERVICES", Domain.keys(Services.SOURCES_IN), ServiceNeeds::needs);

  /** The layers with the flows of a switch's load balancer groups. */
  private static final Relation<UUID, Layer> GROUPS =
      Presence.SWITCH_LAYERS.part(
          layers("LAYERS_OF_GROUPS", Services.SOURCES_IN, ServiceNeeds::inSwitch));

  /** The layers that a chassis needs as a gateway of routers with services. */
  private static final Relation<UUID, Layer> OF_GATEWAYS =
      Presence.LAYERS.part(
          layers("LAYERS_OF_GATEWAYS", BalancingRouters.SOURCES_AT, ServiceNeeds::atGateway));

  private static final Relation<UUID, UUID> ZONES =
      RouterZones.TRANSLATING.part(
          Relation.of("ZONES_FOR_SERVICES", Domain.keys(BalancingRouters.SOURCES)));

  static final List<Relation<?, ?>> RELATIONS = List.of(OF_SWITCHES, GROUPS, OF_GATEWAYS, ZONES);

  private ServiceNeeds() {}

  private static Set<Need> needs(UUID logicalSwitch, Reads network) {
    var needs = EnumSet.of(Need.ENTERING, Need.LEAVING, Need.TRACKING, Need.SERVICES);
    if (network.related(Services.SOURCES_IN, logicalSwitch).stream()
        .anyMatch(source -> !network.related(Services.REJECTING, source).isEmpty())) {
      needs.add(Need.REJECTIONS);
    }
    if (network.related(Services.SOURCES_IN, logicalSwitch).stream()
        .anyMatch(source -> !network.related(Services.WITHOUT_PORT, source).isEmpty())) {
      needs.add(Need.SERVICES_WITHOUT_PORT);
    }
    return needs;
  }

  private static Stream<Layer> inSwitch(Source source) {
    return source instanceof Source.Group in
        ? Stream.of(new Layer.Services(in.group()))
        : Stream.empty();
  }

  private static Stream<Layer> atGateway(Source source) {
    if (source instanceof Source.Group in) {
      return Stream.of(new Layer.Services(in.group()), new Layer.RouterServices(in.group()));
    }
    return source instanceof Source.OfRouter own
        ? Stream.of(new Layer.RouterServices(own.router()))
        : Stream.empty();
  }

  private static Relation<UUID, Layer> layers(
      String name, Relation<UUID, Source> sources, Function<Source, Stream<Layer>> layers) {
    return Relation.ofSubjects(
        name,
        Domain.keys(sources),
        (user, network) -> network.related(sources, user).stream().flatMap(layers));
  }
}
