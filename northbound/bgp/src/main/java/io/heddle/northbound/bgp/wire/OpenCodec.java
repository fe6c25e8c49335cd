package io.heddle.northbound.bgp.wire;

import io.heddle.model.bgp.AddressFamily;
import io.heddle.northbound.bgp.wire.Message.Notification;
import io.heddle.northbound.bgp.wire.Message.Open;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** The body of an OPEN message with its capabilities. Unknown capabilities are skipped. */
final class OpenCodec {
  /** Stands for an AS number that does not fit into two bytes (RFC 6793). */
  static final int AS_TRANS = 23_456;

  private static final int VERSION = 4;
  private static final int CAPABILITIES = 2;
  private static final int EXTENDED_PARAMETERS = 255;

  private static final int MULTIPROTOCOL = 1;
  private static final int REFRESH = 2;
  private static final int NEXT_HOPS = 5;
  private static final int RESTART = 64;
  private static final int FOUR_BYTE_AS = 65;
  private static final int ADD_PATH = 69;
  private static final int LONG_LIVED = 71;

  private static final int LONG_LIVED_FAMILY = 7;
  private static final int RESTARTED = 0x8000;
  private static final int FORWARDING = 0x80;
  private static final int RECEIVE = 1;
  private static final int SEND = 2;

  private final Set<AddressFamily> families = EnumSet.noneOf(AddressFamily.class);
  private final Set<AddressFamily> sends = EnumSet.noneOf(AddressFamily.class);
  private final Set<AddressFamily> receives = EnumSet.noneOf(AddressFamily.class);
  private OptionalLong longAs = OptionalLong.empty();
  private Optional<Capabilities.Restart> restart = Optional.empty();
  private final Map<AddressFamily, Integer> staleSeconds = new EnumMap<>(AddressFamily.class);
  private final Set<AddressFamily> staleForwarding = EnumSet.noneOf(AddressFamily.class);
  private boolean multiprotocol;
  private boolean refresh;
  private boolean ipv6NextHops;

  private OpenCodec() {}

  static Open read(ByteBuffer in) throws MalformedException {
    try {
      return new OpenCodec().open(in);
    } catch (BufferUnderflowException e) {
      throw new MalformedException(Notification.OPEN, 0, "a part of its OPEN message is too short");
    }
  }

  static byte[] write(Open open) {
    var all = ByteBuffer.allocate(253);
    var own = open.capabilities();
    var sorted = own.families().stream().sorted().toList();
    for (var family : sorted) {
      put(
          all,
          MULTIPROTOCOL,
          out -> out.putShort((short) family.afi()).putShort((short) family.safi()));
    }
    if (own.refresh()) {
      put(all, REFRESH, out -> {});
    }
    if (own.fourByteAs()) {
      put(all, FOUR_BYTE_AS, out -> out.putInt((int) open.as()));
    }
    if (own.ipv6NextHops()) {
      put(all, NEXT_HOPS, out -> out.putShort((short) 1).putShort((short) 1).putShort((short) 2));
    }
    var withPaths = sorted.stream().filter(family -> modes(own, family) != 0).toList();
    if (!withPaths.isEmpty()) {
      put(all, ADD_PATH, out -> withPaths.forEach(family -> put(out, family, modes(own, family))));
    }
    own.restart().ifPresent(restart -> put(all, restart));
    return Bytes.written(
        ByteBuffer.allocate(512)
            .put((byte) VERSION)
            .putShort((short) (open.as() > 0xffff ? AS_TRANS : open.as()))
            .putShort((short) open.holdTime())
            .putInt(open.identifier())
            .put((byte) (all.position() + 2))
            .put((byte) CAPABILITIES)
            .put((byte) all.position())
            .put(all.flip()));
  }

  private static int modes(Capabilities own, AddressFamily family) {
    return (own.sendsPaths().contains(family) ? SEND : 0)
        | (own.receivesPaths().contains(family) ? RECEIVE : 0);
  }

  private static void put(ByteBuffer all, Capabilities.Restart restart) {
    var kept = restart.families().stream().sorted().toList();
    ToIntFunction<AddressFamily> flags =
        family -> restart.forwarding().contains(family) ? FORWARDING : 0;
    put(
        all,
        RESTART,
        out -> {
          out.putShort((short) ((restart.restarted() ? RESTARTED : 0) | restart.seconds()));
          kept.forEach(family -> put(out, family, flags.applyAsInt(family)));
        });
    if (!restart.staleSeconds().isEmpty()) {
      put(
          all,
          LONG_LIVED,
          out ->
              new TreeMap<>(restart.staleSeconds())
                  .forEach(
                      (family, seconds) ->
                          Bytes.put24(
                              put(
                                  out,
                                  family,
                                  restart.staleForwarding().contains(family) ? FORWARDING : 0),
                              seconds)));
    }
  }

  private static ByteBuffer put(ByteBuffer out, AddressFamily family, int flags) {
    return out.putShort((short) family.afi()).put((byte) family.safi()).put((byte) flags);
  }

  private static void put(ByteBuffer all, int code, Consumer<ByteBuffer> value) {
    int start = all.put((byte) code).put((byte) 0).position();
    value.accept(all);
    all.put(start - 1, (byte) (all.position() - start));
  }

  private Open open(ByteBuffer in) throws MalformedException {
    int version = Bytes.u8(in);
    if (version != VERSION) {
      throw new MalformedException(
          Notification.OPEN, 1, "it has BGP version " + version, (byte) 0, (byte) VERSION);
    }
    int shortAs = Bytes.u16(in);
    int holdTime = Bytes.u16(in);
    int identifier = in.getInt();
    if (holdTime == 1 || holdTime == 2) {
      throw new MalformedException(Notification.OPEN, 6, "its hold time is less than 3 seconds");
    }
    if (identifier == 0) {
      throw new MalformedException(Notification.OPEN, 3, "its BGP identifier is 0");
    }
    parameters(in);
    if (!multiprotocol) {
      families.add(AddressFamily.IPV4);
    }
    return new Open(
        longAs.orElse(shortAs),
        holdTime,
        identifier,
        new Capabilities(
            families, longAs.isPresent(), refresh, sends, receives, ipv6NextHops, restart));
  }

  private void parameters(ByteBuffer in) throws MalformedException {
    int length = Bytes.u8(in);
    // RFC 9072
    boolean extended = length > 0 && Bytes.u8(in.duplicate()) == EXTENDED_PARAMETERS;
    var parameters = Bytes.take(in, extended ? Bytes.u24(in) & 0xffff : length);
    while (parameters.hasRemaining()) {
      int type = Bytes.u8(parameters);
      var value = Bytes.take(parameters, extended ? Bytes.u16(parameters) : Bytes.u8(parameters));
      if (type != CAPABILITIES) {
        throw new MalformedException(
            Notification.OPEN, 4, "its OPEN message has the parameter " + type);
      }
      while (value.hasRemaining()) {
        capability(Bytes.u8(value), Bytes.take(value, Bytes.u8(value)));
      }
    }
  }

  private void capability(int code, ByteBuffer in) {
    switch (code) {
      case MULTIPROTOCOL -> {
        multiprotocol = true;
        AddressFamily.of(Bytes.u16(in), Bytes.u16(in) & 0xff).ifPresent(families::add);
      }
      case REFRESH -> refresh = true;
      case FOUR_BYTE_AS -> longAs = OptionalLong.of(Bytes.u32(in));
      case NEXT_HOPS -> {
        while (in.hasRemaining()) {
          ipv6NextHops |=
              List.of(Bytes.u16(in), Bytes.u16(in), Bytes.u16(in)).equals(List.of(1, 1, 2));
        }
      }
      case ADD_PATH -> {
        var modes = flags(in);
        sends.addAll(with(modes, SEND));
        receives.addAll(with(modes, RECEIVE));
      }
      case RESTART -> {
        int first = Bytes.u16(in);
        var kept = flags(in);
        restart =
            Optional.of(
                new Capabilities.Restart(
                    (first & RESTARTED) != 0,
                    first & 0xfff,
                    kept.keySet(),
                    with(kept, FORWARDING),
                    // The capabilities come in any order, so these may be filled later.
                    staleSeconds,
                    staleForwarding));
      }
      case LONG_LIVED -> longLived(in);
      default -> {}
    }
  }

  private void longLived(ByteBuffer in) {
    // An incomplete family is skipped, as a speaker without this capability would do.
    while (in.remaining() >= LONG_LIVED_FAMILY) {
      var family = AddressFamily.of(Bytes.u16(in), Bytes.u8(in));
      boolean forwarding = (Bytes.u8(in) & FORWARDING) != 0;
      int seconds = Bytes.u24(in);
      if (family.isPresent() && seconds > 0) {
        staleSeconds.put(family.get(), seconds);
        if (forwarding) {
          staleForwarding.add(family.get());
        }
      }
    }
  }

  /** Reads a list of families that have one byte of flags each. */
  private static Map<AddressFamily, Integer> flags(ByteBuffer in) {
    var all = new EnumMap<AddressFamily, Integer>(AddressFamily.class);
    while (in.hasRemaining()) {
      var family = AddressFamily.of(Bytes.u16(in), Bytes.u8(in));
      int flags = Bytes.u8(in);
      family.ifPresent(known -> all.put(known, flags));
    }
    return all;
  }

  private static Set<AddressFamily> with(Map<AddressFamily, Integer> flags, int flag) {
    return flags.keySet().stream()
        .filter(family -> (flags.get(family) & flag) != 0)
        .collect(Collectors.toSet());
  }
}
