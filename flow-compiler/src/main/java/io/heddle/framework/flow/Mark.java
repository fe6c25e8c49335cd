package io.heddle.framework.flow;

/**
 * Single bits of {@link Field#MARKS}. Unlike a {@link Flag}, each lasts through the whole pipeline,
 * and those below {@link #CARRIED} follow the packet through a Geneve tunnel. Only flows set them,
 * and no header of a frame has them, so no VM and no machine outside can. Tunnels contain the
 * numbers, so a released mark keeps its number.
 *
 * <p>A packet with {@link #REPLY} alone takes any way, and may lose the mark. One with another
 * carried mark reaches another chassis only by Geneve and in Heddle's dialect, without its ingress
 * port.
 */
public enum Mark {
  /** A port or a gateway tracks the packet as a reply. */
  REPLY(0),
  /** The packet may be delivered only where its connection is tracked. */
  IF_KNOWN(1),
  /** The host of the sender does not know yet whether SNAT keeps the packet's source port. */
  UNCHECKED(2),
  /** Another gateway has translated the packet's source. */
  TRANSLATED(3),
  /** A gateway has changed the source port of the packet's connection. */
  PORT_CHANGED(4),
  /** The packet is from a VM whose host answers searches for connections. */
  SEARCHED_VM(8),
  /** The same as {@link #UNCHECKED}, for packets that need not go to a gateway. */
  UNCHECKED_HERE(9),
  /** The same for {@link #PORT_CHANGED}. */
  PORT_CHANGED_HERE(10),
  /** The gateway has asked other chassis about the packet's connection already. */
  ASKED(11),
  /** No stateless rule has kept a packet from tracking that rules judge on trial. */
  TRACKABLE(12),
  /** The port of a moved VM that sends the packet has tried to pick up its connection. */
  TRIED_ENTERING(13),
  /** The port of a moved VM that receives the packet has tried that. */
  TRIED_LEAVING(14),
  /** The ports of the packet have the form in which a tunnel carries its marks. */
  PACKED(15);

  /** The number of marks that a tunnel has room for. */
  public static final int CARRIED = 8;

  private final int number;

  Mark(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /** Its position in {@link Field#MARKS}. */
  public int position() {
    return Short.SIZE + number;
  }

  public Bits bit() {
    return Bits.of(1L << position());
  }
}
