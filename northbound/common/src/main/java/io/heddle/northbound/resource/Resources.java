package io.heddle.northbound.resource;

import com.google.protobuf.Message;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.command.CommandFailure;
import io.heddle.v1.Resource;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Reads resources of any kind, for the API and the console. All refusals are {@link
 * CommandFailure}s.
 */
public final class Resources {
  private Resources() {}

  /** A resource of a request, with the code for its kind. */
  record Typed<R extends Message>(
      ResourceKind<R> kind, R wanted, BiFunction<Resource.Builder, R, Resource.Builder> setter) {
    Resource wrap(R found) {
      return setter.apply(Resource.newBuilder(), found).build();
    }

    Optional<Resource> find(Rows rows) {
      return kind.find(wanted, rows).map(this::wrap);
    }

    Resource get(Rows rows) {
      return find(rows).orElseThrow(() -> kind.absent(wanted, rows));
    }

    Stream<Resource> all(Rows rows) {
      return kind.all(wanted, rows).map(this::wrap);
    }
  }

  static Typed<?> typed(Resource one) {
    return switch (one.getKindCase()) {
      case UPLINK -> new Typed<>(new Uplinks(), one.getUplink(), Resource.Builder::setUplink);
      case NETWORK -> new Typed<>(new Networks(), one.getNetwork(), Resource.Builder::setNetwork);
      case PORT -> new Typed<>(new Ports(), one.getPort(), Resource.Builder::setPort);
      case RULE -> new Typed<>(new Rules(), one.getRule(), Resource.Builder::setRule);
      case FLOATING ->
          new Typed<>(new FloatingIps(), one.getFloating(), Resource.Builder::setFloating);
      case SERVICE -> new Typed<>(new Services(), one.getService(), Resource.Builder::setService);
      case KIND_NOT_SET ->
          throw CommandFailure.invalid(
              "a resource is one of uplink, network, port, rule, floating and service");
    };
  }

  public static Resource get(Resource wanted, Snapshot snapshot) {
    return typed(wanted).get(new Rows(snapshot));
  }

  /**
   * @param selection has the kind; all kinds if it is empty
   */
  public static List<Resource> list(Resource selection, Snapshot snapshot) {
    var kinds =
        selection.getKindCase() != Resource.KindCase.KIND_NOT_SET
            ? Stream.of(selection)
            : Resource.getDescriptor().getFields().stream()
                .map(
                    field ->
                        Resource.newBuilder().setField(field, selection.getField(field)).build());
    return kinds.flatMap(one -> typed(one).all(new Rows(snapshot))).toList();
  }
}
