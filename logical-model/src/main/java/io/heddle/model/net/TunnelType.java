package io.heddle.model.net;

import java.util.List;
import java.util.Optional;

/** Protocols by which hosts send the frames of networks to each other. */
public enum TunnelType {
  /** RFC 8926 section 3.4, with an option with four bytes of data for the ports (section 3.5). */
  GENEVE("geneve", 6081, 8 + 8 + 8),
  /** RFC 7348 section 5. */
  VXLAN("vxlan", 4789, 8 + 8),
  /** RFC 2784 with room for a checksum, and the key of RFC 2890. */
  GRE("gre", 0, 4 + 4 + 4);

  /** Types for which a host can have one port for each other host ({@link TunnelPort}). */
  public static final List<TunnelType> SEPARATE = List.of(GENEVE, VXLAN);

  private final String text;
  private final int udpPort;
  private final int header;

  TunnelType(String text, int udpPort, int header) {
    this.text = text;
    this.udpPort = udpPort;
    this.header = header;
  }

  /** Returns the type that Open vSwitch and OVN know by this name. */
  public static Optional<TunnelType> of(String text) {
    for (var type : values()) {
      if (type.text.equals(text)) {
        return Optional.of(type);
      }
    }
    return Optional.empty();
  }

  /** Returns the type of a row, whose text the store has checked. */
  public static TunnelType required(String text) {
    return of(text).orElseThrow(() -> new IllegalArgumentException("no tunnel of type " + text));
  }

  /** The assigned UDP port; 0 if the protocol does not use UDP. */
  public int udpPort() {
    return udpPort;
  }

  /** Number of bytes between the outer IP header and the frame. */
  public int header() {
    return header;
  }

  /** Whether packets contain a frame's ports. Otherwise the receiver looks them up. */
  public boolean carriesPorts() {
    return this == GENEVE;
  }

  @Override
  public String toString() {
    return text;
  }
}
