package io.heddle.northbound.resource;

import com.google.protobuf.Message;
import io.heddle.model.state.Snapshot;
import io.heddle.northbound.failure.CommandFailure;
import io.heddle.northbound.resource.draft.ResourceKind;
import io.heddle.northbound.resource.nat.FloatingIps;
import io.heddle.northbound.resource.nat.Services;
import io.heddle.northbound.resource.network.Networks;
import io.heddle.northbound.resource.network.Uplinks;
import io.heddle.northbound.resource.port.Ports;
import io.heddle.northbound.resource.rule.Groups;
import io.heddle.northbound.resource.rule.Guards;
import io.heddle.northbound.resource.rule.Rules;
import io.heddle.northbound.resource.stored.Mark;
import io.heddle.northbound.resource.stored.Rows;
import io.heddle.northbound.resource.stored.Stored;
import io.heddle.northbound.resource.value.Fields;
import io.heddle.v1.Acl;
import io.heddle.v1.FloatingResource;
import io.heddle.v1.GroupResource;
import io.heddle.v1.GuardResource;
import io.heddle.v1.Nat;
import io.heddle.v1.NetworkResource;
import io.heddle.v1.PortResource;
import io.heddle.v1.Resource;
import io.heddle.v1.RuleResource;
import io.heddle.v1.ServiceResource;
import io.heddle.v1.UplinkResource;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads resources of any kind, for the API and the console. All refusals are {@link
 * CommandFailure}s.
 */
public final class Resources {
  private Resources() {}

  /**
   * A resource of a request, with the code for its kind.
   *
   * @param field its field in {@link Resource}
   */
  record Typed<R extends Message>(String field, ResourceKind<R> kind, R wanted) {
    /** Identifies the resource, such as "port vm1". */
    String subject() {
      return field + " " + kind.name(wanted);
    }

    /** Like {@link #subject}, but also for a resource that is too invalid to have a name. */
    String called() {
      try {
        return subject().strip();
      } catch (CommandFailure reportedLater) {
        return field;
      }
    }

    boolean exists(Rows rows) {
      return !kind.mainRows(wanted, rows).isEmpty();
    }

    String owner(Rows rows) {
      return kind.mainRows(wanted, rows).stream()
          .flatMap(row -> Fields.given(row.owner()).stream())
          .findFirst()
          .orElse("");
    }

    CommandFailure absent(Rows rows) {
      return kind.absent(wanted, rows);
    }

    Optional<Resource> find(Rows rows) {
      return kind.find(wanted, rows).map(found -> wrap(found, rows));
    }

    Stream<Resource> all(Rows rows) {
      return kind.all(wanted, rows).map(found -> wrap(found, rows));
    }

    Stream<Typed<R>> remains(Rows rows) {
      return kind.remains(wanted, rows.unrecorded()).map(this::with);
    }

    List<Typed<R>> selected(Rows rows) {
      return kind.selected(wanted, rows).stream().map(this::with).toList();
    }

    private Typed<R> with(R other) {
      return new Typed<>(field, kind, other);
    }

    private Resource wrap(R found, Rows rows) {
      return Resource.newBuilder()
          .setField(Resource.getDescriptor().findFieldByName(field), found)
          .setOwner(with(found).owner(rows))
          .build();
    }
  }

  /**
   * @param one a {@link Resource}, or the message in it
   */
  static Typed<?> typed(Message one) {
    if (one instanceof Resource resource
        && resource.getKindCase() != Resource.KindCase.KIND_NOT_SET) {
      var field = Resource.getDescriptor().findFieldByNumber(resource.getKindCase().getNumber());
      return typed((Message) resource.getField(field));
    } else if (one instanceof UplinkResource uplink) {
      return new Typed<>("uplink", new Uplinks(), uplink);
    } else if (one instanceof NetworkResource network) {
      return new Typed<>("network", new Networks(), network);
    } else if (one instanceof PortResource port) {
      return new Typed<>("port", new Ports(), port);
    } else if (one instanceof GroupResource group) {
      return new Typed<>("group", new Groups(), group);
    } else if (one instanceof RuleResource rule) {
      return new Typed<>("rule", new Rules(), rule);
    } else if (one instanceof FloatingResource floating) {
      return new Typed<>("floating", new FloatingIps(), floating);
    } else if (one instanceof ServiceResource service) {
      return new Typed<>("service", new Services(), service);
    } else if (one instanceof GuardResource guard) {
      return new Typed<>("guard", new Guards(), guard);
    }
    throw CommandFailure.invalid(
        "a resource is one of uplink, network, port, group, rule, floating, service and guard");
  }

  /** The rule or floating IP of a row. These are removed together with their port or target. */
  static Optional<Typed<?>> dependent(Message row) {
    return switch (row) {
      case Acl acl when Rules.isOwn(acl) ->
          Optional.of(typed(RuleResource.newBuilder().setName(Mark.RULE.in(acl)).build()));
      case Nat nat when !Mark.PORT.in(nat).isEmpty() ->
          Optional.of(typed(FloatingIps.key(new Stored<>("", nat))));
      default -> Optional.empty();
    };
  }

  /** An empty resource of each kind. */
  static Stream<Typed<?>> kinds() {
    return Resource.getDescriptor().getRealOneofs().get(0).getFields().stream()
        .filter(field -> field.getNumber() != Resource.ROW_FIELD_NUMBER)
        .map(field -> typed((Message) Resource.getDefaultInstance().getField(field)));
  }

  public static Resource get(Resource wanted, Snapshot snapshot) {
    var typed = typed(wanted);
    var rows = new Rows(snapshot).unrecorded();
    return typed.find(rows).orElseThrow(() -> typed.absent(rows));
  }

  /**
   * @param selection has the kind; all kinds if it is empty
   */
  public static List<Resource> list(Resource selection, Snapshot snapshot) {
    var rows = new Rows(snapshot).unrecorded();
    Stream<Typed<?>> kinds =
        selection.getKindCase() == Resource.KindCase.KIND_NOT_SET
            ? kinds()
            : Stream.of(typed(selection));
    return kinds.flatMap(kind -> kind.all(rows)).toList();
  }
}
