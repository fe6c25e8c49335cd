package io.heddle.openflow.message;

import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Field;
import io.heddle.framework.flow.Flow;
import io.heddle.framework.flow.Match;
import io.heddle.framework.flow.Table;
import java.util.List;
import java.util.Optional;

/**
 * Encodes flows as messages. Every message is a bundle-add with the same bundle ID and transaction
 * ID, so the bytes of a flow are the same for all switches.
 */
public final class FlowBytes {
  /** Bundle ID of all flow changes; a switch has at most one open bundle. */
  public static final int BUNDLE = 1;

  /**
   * Transaction ID of all messages in bundles. The data of an error shows which message it
   * concerns.
   */
  public static final int XID = 0xf000_0001;

  /** Size of a bundle-add message before the message that it adds, in bytes. */
  public static final int BUNDLE_ADD = 24;

  private FlowBytes() {}

  /**
   * Appends the message that adds a flow. Returns false and appends nothing if the message would be
   * too long.
   *
   * @param limited false for a switch without meters, which would refuse a flow that names one
   */
  public static boolean add(MessageBuffer out, Flow flow, boolean limited) {
    return add(out, flow.key(), flow.cookie(), flow.actions(), flow.next(), limited);
  }

  /** Does the same with the parts of a flow, without the checks of {@link Flow}. */
  public static boolean add(
      MessageBuffer out,
      Flow.Key key,
      long cookie,
      List<Action> actions,
      Optional<Table> next,
      boolean limited) {
    int start = out.size();
    header(out);
    int mod = out.size();
    out.u64(cookie).u64(0).u8(key.table().number()).u8(Protocol.FLOW_ADD);
    out.u16(0).u16(0).u16(key.priority());
    // Every host has this flow, so its removal shows that the tables were emptied.
    int flags =
        key.table() == Table.PRESENCE && key.match().equals(Match.ALL)
            ? Protocol.FLOW_REPORTS_REMOVAL
            : 0;
    out.u32(Protocol.NO_BUFFER).u32(Protocol.ANY).u32(Protocol.ANY).u16(flags).zeros(2);
    match(out, key.match());
    if (!actions.isEmpty() && actions.get(0) instanceof Action.Police police) {
      if (limited) {
        out.u16(Protocol.INSTRUCTION_METER).u16(8).u32(police.limit().id());
      }
      // Without its meter, a flood would cost the host an upcall for each sample.
      boolean unsafe = !limited && key.table() == Table.OBSERVE;
      instructions(out, cookie, actions.subList(1, unsafe ? 1 : actions.size()), next);
    } else {
      instructions(out, cookie, actions, next);
    }
    return end(out, start, mod);
  }

  /** Appends the message that deletes all flows with the cookie from a table. */
  public static void delete(MessageBuffer out, int table, long cookie) {
    delete(out, table, cookie, -1);
  }

  /** Appends the message that deletes all flows of all tables. */
  public static void deleteAll(MessageBuffer out) {
    delete(out, Protocol.ALL_TABLES, 0, 0);
  }

  private static void delete(MessageBuffer out, int table, long cookie, long mask) {
    int start = out.size();
    header(out);
    int mod = out.size();
    out.u64(cookie).u64(mask).u8(table).u8(Protocol.FLOW_DELETE);
    out.u16(0).u16(0).u16(0);
    out.u32(Protocol.NO_BUFFER).u32(Protocol.ANY).u32(Protocol.ANY).u16(0).zeros(2);
    match(out, Match.ALL);
    end(out, start, mod);
  }

  private static void header(MessageBuffer out) {
    out.u8(Protocol.VERSION).u8(Protocol.EXPERIMENTER).u16(0).u32(XID);
    out.u32(Protocol.ONF).u32(Protocol.ONF_BUNDLE_ADD);
    out.u32(BUNDLE).u16(0).u16(Protocol.BUNDLE_ATOMIC_ORDERED);
    out.u8(Protocol.VERSION).u8(Protocol.FLOW_MOD).u16(0).u32(XID);
  }

  private static boolean end(MessageBuffer out, int start, int mod) {
    int length = out.size() - start;
    if (length > Protocol.LONGEST_MESSAGE) {
      out.truncate(start);
      return false;
    }
    out.setU16(start + 2, length);
    out.setU16(mod - Protocol.HEADER + 2, length - BUNDLE_ADD);
    return true;
  }

  /**
   * Appends a match (section 7.2.3). Fields are ordered so that prerequisites come first, as
   * required.
   */
  public static void match(MessageBuffer out, Match match) {
    int start = out.size();
    out.u16(Protocol.MATCH_OXM).u16(0);
    match.forEach((field, masked) -> field(out, field, masked));
    out.setU16(start + 2, out.size() - start);
    out.padTo8(start);
  }

  private static void field(MessageBuffer out, Field field, Match.Masked masked) {
    int length = field.length();
    if (masked.mask().equals(field.all())) {
      out.u32(field.header()).raw(masked.value().bytes(length));
    } else {
      out.u16(field.oxmClass()).u8(field.oxmField() << 1 | 1).u8(2 * length);
      out.raw(masked.value().bytes(length)).raw(masked.mask().bytes(length));
    }
  }

  private static void instructions(
      MessageBuffer out, long cookie, List<Action> actions, Optional<Table> next) {
    if (!actions.isEmpty()) {
      int start = out.size();
      out.u16(Protocol.INSTRUCTION_APPLY_ACTIONS).u16(0).u32(0);
      new ActionBytes(out, cookie).write(actions);
      out.setU16(start + 2, out.size() - start);
    }
    next.ifPresent(
        table -> out.u16(Protocol.INSTRUCTION_GOTO_TABLE).u16(8).u8(table.number()).zeros(3));
  }
}
