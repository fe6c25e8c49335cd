package io.heddle.northbound.bgp.wire;

import io.heddle.model.bgp.AddressFamily;
import io.heddle.model.net.Address;
import io.heddle.northbound.bgp.wire.Message.Entry;
import io.heddle.northbound.bgp.wire.Message.Notification;
import io.heddle.northbound.bgp.wire.Message.Reach;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;

/**
 * Reads the body of one update. As RFC 7606 says, a fault ends the session only if the routes that
 * the update is about cannot be found; otherwise they count as withdrawn.
 */
final class UpdateReader {
  private static final int MALFORMED_LIST = 1;
  private static final int UNKNOWN_ATTRIBUTE = 2;
  private static final int OPTIONAL_ATTRIBUTE = 9;

  private final Encoding encoding;
  private final PathReader attributes;
  private final BitSet seen = new BitSet();
  private final List<Entry> withdrawn = new ArrayList<>();
  private final List<Reach> reached = new ArrayList<>();

  /** The contents of MP_REACH_NLRI. */
  private List<Entry> multiprotocol = List.of();

  private Optional<Address> multiprotocolHop = Optional.empty();

  /** The family of an MP_UNREACH_NLRI without routes. */
  private Optional<AddressFamily> ended = Optional.empty();

  UpdateReader(Encoding encoding) {
    this.encoding = encoding;
    this.attributes = new PathReader(encoding);
  }

  Message read(ByteBuffer in) throws MalformedException {
    ByteBuffer removed;
    ByteBuffer list;
    try {
      removed = Bytes.take(in, Bytes.u16(in));
      list = Bytes.take(in, Bytes.u16(in));
    } catch (BufferUnderflowException e) {
      throw new MalformedException(
          Notification.UPDATE,
          MALFORMED_LIST,
          "the parts of an update are longer than the message");
    }
    boolean withoutIpv4 = !removed.hasRemaining() && !in.hasRemaining();
    if (withoutIpv4 && !list.hasRemaining()) {
      return encoding.families().contains(AddressFamily.IPV4)
          ? new Message.EndOfRib(AddressFamily.IPV4)
          : new Message.Ignored();
    }
    withdrawn.addAll(entries(AddressFamily.IPV4, removed));
    var plain = entries(AddressFamily.IPV4, in);
    while (list.hasRemaining()) {
      attribute(list, !plain.isEmpty() || !multiprotocol.isEmpty());
    }
    if (withoutIpv4 && ended.isPresent() && seen.cardinality() == 1) {
      return new Message.EndOfRib(ended.get());
    }
    reach(plain, attributes.nextHop());
    reach(multiprotocol, multiprotocolHop);
    return new Message.Update(withdrawn, reached, attributes.fault());
  }

  private void reach(List<Entry> entries, Optional<Address> nextHop) {
    if (!entries.isEmpty()) {
      attributes
          .path(nextHop)
          .ifPresentOrElse(
              path -> reached.add(new Reach(path, entries)), () -> withdrawn.addAll(entries));
    }
  }

  /**
   * @param found whether the announced routes are known already
   */
  private void attribute(ByteBuffer list, boolean found) throws MalformedException {
    int flags;
    int code;
    ByteBuffer value;
    try {
      flags = Bytes.u8(list);
      code = Bytes.u8(list);
      value =
          Bytes.take(
              list, (flags & AttributeType.EXTENDED) == 0 ? Bytes.u8(list) : Bytes.u16(list));
    } catch (BufferUnderflowException e) {
      var why = "an attribute is longer than the list of attributes";
      if (!found) {
        throw new MalformedException(Notification.UPDATE, MALFORMED_LIST, why);
      }
      attributes.fail(why);
      list.position(list.limit());
      return;
    }
    boolean again = seen.get(code);
    seen.set(code);
    var type = AttributeType.of(code);
    if (type.isPresent()) {
      attribute(type.get(), flags, value, again);
    } else if ((flags & AttributeType.OPTIONAL) == 0) {
      throw new MalformedException(
          Notification.UPDATE,
          UNKNOWN_ATTRIBUTE,
          "the well-known attribute " + code + " is unknown");
    }
  }

  private void attribute(AttributeType type, int flags, ByteBuffer value, boolean again)
      throws MalformedException {
    if (type == AttributeType.MP_REACH_NLRI || type == AttributeType.MP_UNREACH_NLRI) {
      if (again) {
        throw new MalformedException(
            Notification.UPDATE, MALFORMED_LIST, "an update has " + type + " twice");
      }
      try {
        multiprotocol(type, value.duplicate());
      } catch (BufferUnderflowException e) {
        throw new MalformedException(
            Notification.UPDATE, OPTIONAL_ATTRIBUTE, type + " is too short");
      }
    }
    if (!again) {
      attributes.read(type, flags, value);
    }
  }

  private void multiprotocol(AttributeType type, ByteBuffer in) throws MalformedException {
    var family =
        AddressFamily.of(Bytes.u16(in), Bytes.u8(in)).filter(encoding.families()::contains);
    if (family.isEmpty()) {
      return;
    }
    if (type == AttributeType.MP_UNREACH_NLRI) {
      ended = family.filter(known -> !in.hasRemaining());
      withdrawn.addAll(entries(family.get(), in));
      return;
    }
    var hop = Bytes.take(in, Bytes.u8(in));
    int length = hop.remaining();
    // Of a global and a link-local address, the first counts (RFC 2545 section 3).
    multiprotocolHop =
        Optional.of(length)
            .filter(bytes -> bytes == 4 || bytes == 16 || bytes == 32)
            .map(bytes -> Bytes.ip(hop, Math.min(bytes, 16)))
            .filter(address -> encoding.allows(family.get(), address));
    if (multiprotocolHop.isEmpty()) {
      throw new MalformedException(
          Notification.UPDATE, OPTIONAL_ATTRIBUTE, "a next hop has " + length + " bytes");
    }
    var unused = Bytes.take(in, 1);
    multiprotocol = entries(family.get(), in);
  }

  private List<Entry> entries(AddressFamily family, ByteBuffer in) throws MalformedException {
    var entries = new ArrayList<Entry>();
    var codec = NlriCodec.of(family);
    try {
      while (in.hasRemaining() && encoding.families().contains(family)) {
        int pathId = encoding.withPathIds().contains(family) ? in.getInt() : 0;
        codec.read(in).ifPresent(nlri -> entries.add(new Entry(nlri, pathId)));
      }
    } catch (BufferUnderflowException e) {
      throw MalformedException.ofNlri("the last route of an update is incomplete");
    }
    return entries;
  }
}
