package io.heddle.feature.dhcp;

import io.heddle.model.net.Prefix;
import io.heddle.v1.DhcpOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** Reads the options of a row. One with a wrong value is left out and reported. */
final class OptionTexts {
  /** The settings, if the row is complete, and everything that is wrong with it. */
  record Result<S>(Optional<S> settings, List<String> faults) {}

  private final boolean ipv4;
  private final Map<String, String> texts;
  private final List<String> faults = new ArrayList<>();

  OptionTexts(DhcpOptions row) {
    ipv4 = Prefix.of(row.getCidr()).address().isIpv4();
    texts = new TreeMap<>(row.getOptionsMap());
  }

  /**
   * Reads and removes an option that clients do not get as such.
   *
   * @param value throws {@link IllegalArgumentException} as {@link OptionType#encode} does
   */
  <T> Optional<T> take(String name, Function<String, T> value) {
    var text = texts.remove(name);
    try {
      return Optional.ofNullable(text).map(value);
    } catch (IllegalArgumentException e) {
      leaveOut(name, e.getMessage() + "; set a valid value");
      return Optional.empty();
    }
  }

  /**
   * Encodes the other options.
   *
   * @param known the options that clients can get
   */
  SortedMap<RowOption, byte[]> encoded(List<RowOption> known) {
    var data = new TreeMap<RowOption, byte[]>();
    for (var option : known) {
      if (texts.containsKey(option.name())) {
        take(option.name(), option.type()::encode).ifPresent(bytes -> data.put(option, bytes));
      }
    }
    var unknown = "is not known for " + (ipv4 ? "IPv4" : "IPv6") + "; remove it";
    texts.keySet().forEach(name -> leaveOut(name, unknown));
    return data;
  }

  private void leaveOut(String name, String why) {
    faults.add("options:" + name + " is left out: it " + why);
  }

  /**
   * @param settings empty if the row is not complete
   * @param required what it must contain
   */
  <S> Result<S> result(Optional<S> settings, String required) {
    faults.sort(null);
    if (settings.isEmpty()) {
      faults.add("no answers: set " + required);
    }
    return new Result<>(settings, List.copyOf(faults));
  }
}
