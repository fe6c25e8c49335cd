package io.heddle.model.observation;

import java.util.Optional;
import java.util.UUID;

/**
 * What a sample says about a decision. Before version 3.4, Open vSwitch cannot export registers. So
 * flows write these values into the MAC addresses of the copy that they sample:
 *
 * <pre>
 * source       cause (8 bits), upper third of the datapath (8), row (32)
 * destination  rest of the datapath (16), ingress port (16), output port (16)
 * </pre>
 *
 * @param row see {@link #number}; 0 if no row decided
 * @param datapath the tunnel_key of the switch or router
 * @param inport the tunnel_key of the port; 0 if it is not known
 * @param outport the same for the output port
 */
public record Mark(Cause cause, int row, int datapath, int inport, int outport) {
  /** Positions in the source address. */
  public static final int CAUSE_AT = 40;

  public static final int UPPER_DATAPATH_AT = 32;

  /** Positions in the destination address. */
  public static final int LOWER_DATAPATH_AT = 32;

  public static final int INPORT_AT = 16;
  public static final int OUTPORT_AT = 0;

  /** The source address without the datapath. */
  public static long source(Cause cause, Optional<UUID> row) {
    return (long) cause.number() << CAUSE_AT
        | Integer.toUnsignedLong(row.map(Mark::number).orElse(0));
  }

  /** Reads the MAC addresses of a sample; empty if this version does not know the cause. */
  public static Optional<Mark> read(long source, long destination) {
    int upper = (int) (source >>> UPPER_DATAPATH_AT) & 0xff;
    return Cause.of((int) (source >>> CAUSE_AT))
        .map(
            cause ->
                new Mark(
                    cause,
                    (int) source,
                    upper << Short.SIZE | (char) (destination >>> LOWER_DATAPATH_AT),
                    (char) (destination >>> INPORT_AT),
                    (char) (destination >>> OUTPORT_AT)));
  }

  /** The number that stands for a row, never 0. Two rows rarely have the same one. */
  public static int number(UUID row) {
    return row.hashCode() == 0 ? 1 : row.hashCode();
  }
}
