package io.heddle.feature.acl;

import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flag;
import io.heddle.framework.punt.Injector;
import io.heddle.framework.punt.PacketInHandler;
import io.heddle.framework.punt.PuntedPacket;
import io.heddle.model.schema.DerivedIndexes;
import io.heddle.model.schema.SwitchPorts;
import io.heddle.model.store.Store;
import io.heddle.v1.Acl;
import io.heddle.v1.LogicalSwitch;
import java.util.UUID;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a line to the controller's log for each packet of a rule that logs its packets. */
public final class LogWriter implements PacketInHandler {
  private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

  private final Store store;

  private final Consumer<String> lines;

  LogWriter(Store store) {
    this(store, line -> LOG.info("{}", line));
  }

  /**
   * @param lines receives each line
   */
  LogWriter(Store store, Consumer<String> lines) {
    this.store = store.valid();
    this.lines = lines;
  }

  @Override
  public void punted(UUID chassis, PuntedPacket packet, Injector back) {
    // No port has sent a reversed reply.
    if (packet.returned() || packet.register(Field.FLAGS).overlaps(Flag.REVERSED.bit())) {
      return;
    }
    var snapshot = store.snapshot();
    snapshot
        .streamRows(Acl.class, DerivedIndexes.LOG_KEY, "" + packet.why().subject())
        .findFirst()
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
}
