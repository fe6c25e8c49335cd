package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.load;

import io.heddle.feature.balancer.Services.Source;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Priority;
import io.heddle.framework.flow.RouterInTables.RouterChooseBands;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.flow.Table;
import io.heddle.framework.flow.Translation;
import io.heddle.framework.pipeline.RejectedPackets;
import io.heddle.framework.pipeline.Zones;
import io.heddle.framework.plan.Layer;
import java.util.List;
import java.util.Optional;

/** The tables by which switches, or routers, send new connections to back ends. */
enum Balancing {
  SWITCH(Table.SWITCH_IN_CHOOSE, Table.SWITCH_IN_MEMBER, Table.SWITCH_IN_BACKEND),
  ROUTER(Table.ROUTER_IN_CHOOSE, Table.ROUTER_IN_MEMBER, Table.ROUTER_IN_BACKEND);

  /** The zone of the router that balances. */
  static final Action.Zone.In ROUTER_ZONE = new Action.Zone.In(Field.ROUTER_ZONE, 0);

  private static final int MARK_BITS = 2;

  /**
   * The bits of a connection's mark that a router writes, so that all packets of the connection
   * keep their source, or none does (ovn-nb(5), Load_Balancer, {@code skip_snat}).
   */
  static final Bits MARK = Bits.ones(MARK_BITS);

  /** Marks connections for which the router may translate the source as well. */
  static final int BALANCED = 1;

  /** Marks those for which it may not. */
  static final int KEEPS_SOURCE = 2;

  private final Table choose;
  private final Table member;
  private final Table backend;

  Balancing(Table choose, Table member, Table backend) {
    this.choose = choose;
    this.member = member;
    this.backend = backend;
  }

  /** The table that chooses a back end. */
  Table choose() {
    return choose;
  }

  /** A priority for new connections in that table, from 1. */
  Priority choice(int priority) {
    return this == SWITCH ? Priority.of(priority) : RouterChooseBands.CHOICES.plus(priority - 1);
  }

  /** The table that names the chosen back end, for clients that stay with theirs. */
  Table member() {
    return member;
  }

  /** The table that translates packets for the chosen back end. */
  Table backend() {
    return backend;
  }

  /** The layer with the services of a source. */
  Layer layer(Source source) {
    if (source instanceof Source.Own own) {
      return new Layer.Datapath(own.logicalSwitch());
    } else if (source instanceof Source.OfRouter own) {
      return new Layer.RouterServices(own.router());
    }
    var group = ((Source.Group) source).group();
    return this == SWITCH ? new Layer.Services(group) : new Layer.RouterServices(group);
  }

  /** The layer with the flows of a back end. */
  Layer layer(Services.Backend backend) {
    return backend.chassis().<Layer>map(Layer.Host::new).orElseGet(() -> layer(backend.source()));
  }

  /**
   * Answers the client of a service without back ends. A router does so as for its own addresses,
   * where no service listens either, and also if it has a gateway.
   */
  Flow reject(int priority, Match packets) {
    return this == SWITCH
        ? Flow.of(choose, choice(priority), packets, RejectedPackets.copy(false))
        : Flow.of(choose, choice(priority), packets, Action.clear(Flag.SILENT_ROUTER))
            .then(Table.ROUTER_IN_OWN);
  }

  /** Stores a connection with its translation, if it needs one. */
  Action connect(Optional<Translation> to, ServiceOptions options) {
    int mark = options.keepsSource() ? KEEPS_SOURCE : BALANCED;
    return this == SWITCH
        ? connect(
            Action.Zone.In.REGISTER,
            Table.first(Stage.FILTER_AFTER_LB),
            to,
            to.isEmpty() ? List.of() : List.of(load(Field.CT_MARK, Zones.BALANCED_BIT, 1, 1)))
        : connect(
            ROUTER_ZONE,
            Table.ROUTER_IN_TRANSLATED,
            to,
            List.of(load(Field.CT_MARK, 0, MARK_BITS, mark)));
  }

  private static Action connect(
      Action.Zone zone, Table next, Optional<Translation> to, List<Action> writes) {
    return new Action.Ct(zone, true, Optional.of(next), to, writes);
  }
}
