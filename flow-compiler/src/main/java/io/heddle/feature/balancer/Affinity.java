package io.heddle.feature.balancer;

import static io.heddle.framework.flow.Action.load;

import com.google.common.hash.Hashing;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Family;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.StatefulActions.Learn;
import io.heddle.framework.flow.StatefulActions.Spec;
import io.heddle.framework.flow.Table;
import io.heddle.framework.plan.Decision;
import io.heddle.framework.plan.Emission;
import io.heddle.framework.topology.Endpoint;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.UUID;

/**
 * Clients that stay with the back end of their last connection, if that began within a time. Each
 * host learns by itself which clients these are. A learned flow names the back end by a hash of its
 * address, so it stays when other back ends are added or removed. It goes with the flow of its own
 * back end, from which it was learned.
 */
final class Affinity {
  /** The number of clients that one host binds to a back end; others are balanced each time. */
  private static final int CLIENTS = 10_000;

  private Affinity() {}

  static void emit(
      Service service,
      List<Endpoint> backends,
      ServiceOptions options,
      UUID loadBalancer,
      Emission.Sink out) {
    var names = new HashSet<Long>();
    for (int i = 0; i < backends.size(); i++) {
      var backend = backends.get(i);
      long name = name(backend);
      while (!names.add(name)) {
        name = name % Integer.MAX_VALUE + 1;
      }
      var unbound = service.chosen(i).and(Field.BACKEND, 0);
      out.flow(
          service.layer(),
          Flow.of(
                  service.balancing().member(),
                  service.priority(),
                  unbound,
                  load(Field.BACKEND, name))
              .proceed());
      var actions = new ArrayList<Action>();
      actions.add(learn(service, name, options.affinity()));
      actions.addAll(Backends.connect(service, backend, options));
      var bound = service.chosen().and(Field.BACKEND, name);
      out.flow(
          service.layer(),
          Flow.of(service.balancing().backend(), service.priority(), bound, actions),
          Decision.of(loadBalancer, "back end " + backend));
    }
  }

  /** A number from 1. */
  private static long name(Endpoint backend) {
    long hash = Hashing.farmHashFingerprint64().hashUnencodedChars(backend.toString()).asLong();
    return Math.floorMod(hash, Integer.MAX_VALUE) + 1L;
  }

  private static Action learn(Service service, long name, int seconds) {
    var frontend = service.frontend();
    var family = Family.of(frontend.endpoint().ip());
    var specs = new ArrayList<Spec>();
    specs.add(new Spec.MatchField(Field.DATAPATH, Field.DATAPATH));
    specs.add(constant(service, Field.ETH_TYPE));
    specs.add(new Spec.MatchField(family.source(), family.source()));
    specs.add(new Spec.MatchField(family.destination(), family.destination()));
    if (frontend.protocol() != 0) {
      specs.add(constant(service, Field.IP_PROTO));
      specs.add(constant(service, frontend.port(false)));
    }
    specs.add(new Spec.LoadValue(Bits.of(name), Field.BACKEND));
    return new Learn(Table.AFFINITY, service.priority(), 0, seconds, CLIENTS, specs, 0);
  }

  private static Spec constant(Service service, Field field) {
    return new Spec.MatchValue(service.packets().get(field).orElseThrow().value(), field);
  }
}
