package io.heddle.northbound.bgp;

import com.google.protobuf.ByteString;
import io.heddle.model.bgp.Attributes;
import io.heddle.model.bgp.Destination;
import io.heddle.model.net.Address;
import io.heddle.model.net.Community;
import io.heddle.northbound.bgp.ReceivedRoutes.Received;
import io.heddle.northbound.bgp.message.RouteChanges;
import io.heddle.northbound.bgp.message.SharedDestination;
import io.heddle.northbound.bgp.message.SharedPath;
import io.heddle.northbound.bgp.wire.MalformedException;
import io.heddle.northbound.bgp.wire.NlriBytes;
import io.heddle.northbound.bgp.wire.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.UUID;

/** Writes routes into one message for other members, and reads them. */
final class RouteMessages {
  private record Source(UUID peer, Path path) {}

  private final RouteChanges.Builder message;
  private final Map<Source, Integer> paths = new HashMap<>();
  private int bytes;

  RouteMessages(RouteChanges.Builder message) {
    this.message = message;
  }

  /** The size of the routes so far. */
  int bytes() {
    return bytes;
  }

  void add(Destination destination, List<Received> routes) {
    var shared =
        SharedDestination.newBuilder()
            .setVrf(destination.vrf())
            .setKey(ByteString.copyFrom(NlriBytes.write(destination.key())));
    for (var route : routes) {
      var one = SharedDestination.Route.newBuilder();
      one.setPath(paths.computeIfAbsent(new Source(route.peer(), route.path()), this::add));
      if (!route.nlri().equals(destination.key())) {
        one.setNlri(ByteString.copyFrom(NlriBytes.write(route.nlri())));
      }
      shared.addRoutes(one);
    }
    var built = shared.build();
    bytes += built.getSerializedSize();
    message.addDestinations(built);
  }

  /** Returns the routes of each destination in a message, without path identifiers. */
  static Map<Destination, List<Received>> read(RouteChanges message) throws MalformedException {
    var sources = message.getPathsList().stream().map(RouteMessages::read).toList();
    var all = new HashMap<Destination, List<Received>>();
    for (var shared : message.getDestinationsList()) {
      var key = NlriBytes.read(shared.getKey().asReadOnlyByteBuffer());
      var routes = new ArrayList<Received>();
      for (var route : shared.getRoutesList()) {
        var source = sources.get(route.getPath());
        var nlri =
            route.getNlri().isEmpty()
                ? key
                : NlriBytes.read(route.getNlri().asReadOnlyByteBuffer());
        nlri.ifPresent(known -> routes.add(new Received(source.peer(), 0, known, source.path())));
      }
      key.ifPresent(known -> all.put(Destination.of(shared.getVrf(), known), List.copyOf(routes)));
    }
    return all;
  }

  private int add(Source source) {
    var path = source.path();
    var attributes = path.attributes();
    var shared =
        SharedPath.newBuilder()
            .setPeer(source.peer().toString())
            .setNextHop(ByteString.copyFrom(attributes.nextHop().bytes()))
            .setMetric(attributes.metric())
            .addAllCommunities(attributes.communities().stream().map(Community::toString).toList())
            .addAllExtendedCommunities(attributes.extendedCommunities())
            .setOrigin(path.origin())
            .addAllAsPath(path.asPath())
            .setLength(path.length());
    attributes
        .tunnel()
        .ifPresent(
            tunnel ->
                shared
                    .getTunnelBuilder()
                    .setType(tunnel.type())
                    .setLabel(tunnel.label())
                    .setEndpoint(ByteString.copyFrom(tunnel.endpoint().bytes())));
    path.localPreference().ifPresent(shared::setLocalPreference);
    path.originator().ifPresent(shared::setOriginator);
    var built = shared.build();
    bytes += built.getSerializedSize();
    return message.addPaths(built).getPathsCount() - 1;
  }

  private static Source read(SharedPath shared) {
    var tunnel =
        Optional.of(shared.getTunnel())
            .filter(any -> shared.hasTunnel())
            .map(
                one ->
                    new Attributes.PmsiTunnel(
                        one.getType(),
                        one.getLabel(),
                        Address.ip(one.getEndpoint().toByteArray())));
    var attributes =
        new Attributes(
            Address.ip(shared.getNextHop().toByteArray()),
            shared.getMetric(),
            shared.getCommunitiesList().stream()
                .flatMap(text -> Community.parse(text).stream())
                .toList(),
            shared.getExtendedCommunitiesList(),
            tunnel);
    return new Source(
        UUID.fromString(shared.getPeer()),
        new Path(
            attributes,
            shared.getOrigin(),
            shared.getAsPathList(),
            shared.getLength(),
            shared.hasLocalPreference()
                ? OptionalLong.of(shared.getLocalPreference())
                : OptionalLong.empty(),
            shared.hasOriginator() ? OptionalInt.of(shared.getOriginator()) : OptionalInt.empty()));
  }
}
