package io.heddle.feature.ra;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.heddle.engine.LiveQuery;
import io.heddle.feature.ra.Advertisers.Advertiser;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.flow.Stage;
import io.heddle.framework.packet.HeaderOffsets;
import io.heddle.framework.packet.ReceivedPacket;
import io.heddle.framework.punt.Injection;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.punt.Replies;
import io.heddle.model.problem.Problems;
import io.heddle.model.store.Store;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.UUID;

/**
 * Answers router solicitations (RFC 4861 section 6.2.6) with the advertisements of all routers of
 * the network. Only the asking host gets them, so that other hosts are not disturbed. Machines in a
 * physical network get them from the gateways of the routers; see {@link MachineSolicitations}.
 */
public final class RouterSolicitations implements Replies {
  /** ff02::1, the destination of answers to hosts without an address. */
  static final Bits ALL_NODES = new Bits(0xff02_0000_0000_0000L, 1);

  private static final int ADDRESS = 16;

  private final Store store;
  private final Store.Subscription subscription;

  /** By the keys of their switches. Guarded by this. */
  private final ListMultimap<Integer, Advertiser> advertisers = ArrayListMultimap.create();

  public RouterSolicitations(Store store, Problems problems) {
    this.store = store.valid();
    this.subscription =
        Advertisers.query()
            .subscribe(
                store, problems, Runnable::run, (rows, changes) -> changes.forEach(this::follow));
  }

  private synchronized void follow(LiveQuery.Changed<UUID, Advertiser> change) {
    change.before().ifPresent(was -> advertisers.remove(was.datapath(), was));
    change.after().ifPresent(now -> advertisers.put(now.datapath(), now));
  }

  synchronized List<Advertiser> in(int datapath) {
    return List.copyOf(advertisers.get(datapath));
  }

  @Override
  public void close() {
    subscription.close();
  }

  /** One advertisement of each router; none if the solicitation is not valid. */
  @Override
  public List<Injection> replies(PuntedPacket question) {
    var original = new ReceivedPacket(question.packet());
    if (!original.is(HeaderOffsets.IPV6) || original.groupSender()) {
      return List.of();
    }
    var source = original.source();
    boolean unspecified = Bits.of(source).isZero();
    var address = unspecified ? ALL_NODES.bytes(ADDRESS) : source;
    var mac = Arrays.copyOfRange(question.packet().bytes(), 6, 12);
    int datapath = (int) question.register(Field.DATAPATH).low();
    int gateway = question.why().subject();
    var registers = new EnumMap<Field, Bits>(Field.class);
    registers.put(Field.DATAPATH, question.register(Field.DATAPATH));
    registers.put(Field.OUTPORT, question.register(Field.INPORT));
    if (gateway != 0) {
      // All gateways of a router got the question, but only the active one may reply.
      registers.put(Field.FLAGS, Flag.ASKED_ALL.bit());
    }
    var rows = store.snapshot();
    return in(datapath).stream()
        .filter(one -> gateway == 0 || Advertisers.isAt(gateway, one, rows))
        .map(a -> new Injection(a.advertisement().to(mac, address), registers, Stage.AFTER_LOOKUP))
        .toList();
  }
}
