package io.heddle.kubernetes.rows;

import io.heddle.kubernetes.cluster.Names;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.Pod;
import io.heddle.kubernetes.store.Part;
import io.heddle.model.net.Quoted;
import io.heddle.v1.Qos;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/** Translates the bandwidth annotations of a pod into QoS rules. */
final class Bandwidth {
  private static final int PRIORITY = 1000;

  /**
   * The smallest burst in kbit. It holds two of the 64 kB packets that segmentation offload sends.
   */
  private static final int LEAST_BURST = 1024;

  private static final BigDecimal MOST_KBIT = BigDecimal.valueOf(Integer.MAX_VALUE);

  private static final Pattern QUANTITY =
      Pattern.compile(
          "\\+?(?<number>(\\d{1,20}\\.?\\d{0,20}|\\.\\d{1,20})([eE][+-]?\\d{1,2})?)"
              + "((?<decimal>[kMGTPE])|(?<binary>[KMGTPE])i)?");

  private Bandwidth() {}

  /** Adds the rules, or a fault; returns false if a limit is invalid. */
  static boolean add(ObjectId id, Pod pod, UUID logicalSwitch, Part part) {
    var rules = new LinkedHashMap<UUID, Qos.Builder>();
    for (var key : List.of(Pod.INGRESS_BANDWIDTH, Pod.EGRESS_BANDWIDTH)) {
      var text = pod.annotation(key);
      var rate = text.flatMap(Bandwidth::kilobits);
      if (text.isPresent() && rate.isEmpty()) {
        part.faults()
            .add(
                "%s is %s; write at least 1k bits a second, such as 10M"
                    .formatted(key, Quoted.of(text.get())));
        return false;
      }
      boolean ingress = key.equals(Pod.INGRESS_BANDWIDTH);
      rate.ifPresent(
          kilobits ->
              rules.put(
                  Names.uuid(id + " " + key),
                  Qos.newBuilder()
                      .addSwitches(logicalSwitch.toString())
                      .setPriority(PRIORITY)
                      .setDirection(ingress ? "to-lport" : "from-lport")
                      .setMatch(
                          (ingress ? "outport" : "inport") + " == \"" + Names.podPort(id) + "\"")
                      .putBandwidth("rate", kilobits)
                      .putBandwidth("burst", Math.max(LEAST_BURST, kilobits / 4))));
    }
    rules.forEach(part::add);
    return true;
  }

  /** Parses one of Kubernetes' quantities as bits a second. */
  private static Optional<Integer> kilobits(String text) {
    var matcher = QUANTITY.matcher(text);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    var bits =
        new BigDecimal(matcher.group("number"))
            .multiply(unit(1000, matcher.group("decimal")))
            .multiply(unit(1024, matcher.group("binary")));
    return Optional.of(bits.movePointLeft(3).min(MOST_KBIT).intValue()).filter(rate -> rate > 0);
  }

  private static BigDecimal unit(int base, String letter) {
    int power = letter == null ? 0 : "KMGTPE".indexOf(letter.toUpperCase(Locale.ROOT)) + 1;
    return BigDecimal.valueOf(base).pow(power);
  }
}
