package io.heddle.feature.acl;

import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.framework.punt.SwitchPorts;
import io.heddle.model.state.Change;
import io.heddle.model.state.Snapshot;
import io.heddle.model.store.Store;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a line to the controller's log for each packet of a rule that logs its packets. */
public final class LogWriter implements PacketInHandler {
  private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

  private final Store store;
  private final Store.Subscription subscription;
  private final Consumer<String> lines;

  /** Rules that log their packets, by acl_key. */
  private final Map<Integer, UUID> rules = new HashMap<>();

  LogWriter(Store store) {
    this(store, line -> LOG.info("{}", line));
  }

  /**
   * @param lines receives each line
   */
  LogWriter(Store store, Consumer<String> lines) {
    this.store = store.valid();
    this.lines = lines;
    synchronized (this) {
      this.subscription = this.store.subscribe(this::committed);
      var from = subscription.from();
      from.rows(Acl.class).forEach((uuid, row) -> add(uuid, row.as(Acl.class)));
    }
  }

  private void add(UUID uuid, Acl rule) {
    if (rule.getLog()) {
      rules.put(rule.getAclKey(), uuid);
    }
  }

  private synchronized void committed(Snapshot after, List<Change> changes) {
    for (var change : changes) {
      if (change.kind().type() == Acl.class) {
        // Another row may have got the number in the same commit.
        change.before().ifPresent(row -> rules.remove(row.as(Acl.class).getAclKey(), row.uuid()));
        change.after().ifPresent(row -> add(row.uuid(), row.as(Acl.class)));
      }
    }
  }

  private synchronized Optional<UUID> rule(PuntedPacket packet) {
    return Optional.ofNullable(rules.get(packet.why().subject()));
  }

  @Override
  public void punted(UUID chassis, PuntedPacket packet, Injector back) {
    // No port has sent a reversed reply.
    if (packet.returned() || packet.register(Field.FLAGS).overlaps(Flag.REVERSED.bit())) {
      return;
    }
    var snapshot = store.snapshot();
    rule(packet)
        .flatMap(uuid -> snapshot.row(Acl.class, uuid))
        .ifPresent(
            rule -> {
              var logicalSwitch =
                  SwitchPorts.logicalSwitch(packet.register(Field.DATAPATH).low(), snapshot)
                      .flatMap(uuid -> snapshot.get(LogicalSwitch.class, uuid))
                      .map(LogicalSwitch::getName)
                      .orElse("");
              lines.accept(LogLine.of(rule, logicalSwitch, packet.packet()));
            });
  }

  @Override
  public void close() {
    subscription.close();
  }
}
