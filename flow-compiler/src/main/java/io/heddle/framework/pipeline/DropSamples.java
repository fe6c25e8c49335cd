package io.heddle.framework.pipeline;

import io.heddle.engine.Query;
import io.heddle.engine.Reads;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Table;
import io.heddle.framework.topology.GlobalOptions;
import io.heddle.v1.SamplingApp;
import java.util.List;
import java.util.Optional;

/**
 * Samples of the packets that rows drop, which Open vSwitch exports by IPFIX (ovn-nb(5), {@code
 * debug_drop_collector_set}). The observation point ID is the number of the table.
 *
 * @param collectors the ID of the hosts' set of collectors; 0 if nothing is sampled
 * @param domain the observation domain ID
 */
public record DropSamples(long collectors, long domain) {
  public static final DropSamples NONE = new DropSamples(0, 0);

  private static final int ALL_PACKETS = 0xffff;
  private static final int DATAPATH_BITS = 24;

  /** The samples of the switch or router with this key. */
  public static DropSamples of(int datapath, Reads network) {
    var all = network.ask(new Settings());
    return new DropSamples(all.collectors, all.domain | datapath);
  }

  /** The actions of a flow that drops packets. */
  public List<Action> in(Table table) {
    return collectors == 0
        ? List.of()
        : List.of(new Action.Sample(ALL_PACKETS, collectors, domain, table.number()));
  }

  private record Settings() implements Query<DropSamples> {
    @Override
    public DropSamples answer(Reads network) {
      long collectors = number("debug_drop_collector_set", Integer.SIZE, network).orElse(0L);
      if (collectors == 0) {
        return NONE;
      }
      long application =
          network
              .values(SamplingApp.class, "type", "drop")
              .findFirst()
              .map(row -> (long) row.getId())
              .or(() -> number("debug_drop_domain_id", Byte.SIZE, network))
              .orElse(0L);
      return new DropSamples(collectors, application << DATAPATH_BITS);
    }

    private static Optional<Long> number(String option, int bits, Reads network) {
      return network.related(GlobalOptions.OPTIONS, option).stream()
          .filter(text -> text.matches("\\d{1,10}"))
          .map(Long::valueOf)
          .filter(number -> number >> bits == 0)
          .findFirst();
    }
  }
}
