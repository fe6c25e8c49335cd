package io.heddle.kubernetes.object;

import com.google.common.base.Splitter;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import io.heddle.model.net.Quoted;

/**
 * Reads the annotation {@link Pod#ADDRESSES}: addresses and ranges "FIRST-LAST", separated by
 * commas.
 */
public final class AddressAnnotation {
  /** The label with the ordinal of a StatefulSet's pod. */
  private static final String INDEX = "apps.kubernetes.io/pod-index";

  private AddressAnnotation() {}

  /**
   * Returns the address of one IP version that is at the pod's ordinal, or else the first one.
   *
   * @throws IllegalArgumentException if there is none; the message is for users
   */
  public static Address of(Pod pod, boolean ipv6) {
    var label =
        pod.annotation(Pod.EDITED).isPresent() ? "0" : pod.labels().getOrDefault(INDEX, "0");
    if (!label.matches("[0-9]{1,9}")) {
      throw new IllegalArgumentException("the label " + INDEX + " is no ordinal; remove it");
    }
    long index = Long.parseLong(label);
    for (var entry :
        Splitter.on(',')
            .trimResults()
            .omitEmptyStrings()
            .split(pod.annotation(Pod.ADDRESSES).orElseThrow())) {
      var ends =
          Splitter.on('-')
              .trimResults()
              .limit(2)
              .splitToStream(entry)
              .map(text -> AddressText.address(text).orElseThrow(() -> invalid(entry)))
              .toList();
      var first = ends.get(0);
      var last = ends.get(ends.size() - 1);
      if (first.bits() != last.bits()
          || first.high() != last.high()
          || Long.compareUnsigned(first.low(), last.low()) > 0) {
        throw invalid(entry);
      }
      if (first.isIpv6() == ipv6) {
        long further = last.low() - first.low();
        if (Long.compareUnsigned(index, further) <= 0) {
          return new Address(first.bits(), first.high(), first.low() + index);
        }
        index -= further + 1;
      }
    }
    throw new IllegalArgumentException(
        "%s has no %s address%s; add one"
            .formatted(
                Pod.ADDRESSES,
                ipv6 ? "IPv6" : "IPv4",
                label.equals("0") ? "" : " for the ordinal " + label));
  }

  private static IllegalArgumentException invalid(String entry) {
    return new IllegalArgumentException(
        Quoted.of(entry) + " in " + Pod.ADDRESSES + " is invalid; write an address, or FIRST-LAST");
  }
}
