package io.heddle.kubernetes.object;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The protocols of ports. */
public enum Protocol {
  TCP,
  UDP,
  SCTP;

  /** Reads a field that defaults to TCP; empty for an unknown protocol. */
  static Optional<Protocol> read(Fields field) {
    var text = field.text("TCP");
    return Arrays.stream(values()).filter(one -> one.name().equalsIgnoreCase(text)).findFirst();
  }

  /** Returns the name in matches and rows, such as "tcp". */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
