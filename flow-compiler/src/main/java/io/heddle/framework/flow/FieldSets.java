package io.heddle.framework.flow;

import static io.heddle.framework.flow.Field.ARP_OP;
import static io.heddle.framework.flow.Field.ARP_SPA;
import static io.heddle.framework.flow.Field.ARP_TPA;
import static io.heddle.framework.flow.Field.CLASS;
import static io.heddle.framework.flow.Field.CONJUNCTION;
import static io.heddle.framework.flow.Field.CT_IPV4_DST;
import static io.heddle.framework.flow.Field.CT_IPV4_SRC;
import static io.heddle.framework.flow.Field.CT_IPV6_DST;
import static io.heddle.framework.flow.Field.CT_IPV6_SRC;
import static io.heddle.framework.flow.Field.CT_LABEL;
import static io.heddle.framework.flow.Field.CT_MARK;
import static io.heddle.framework.flow.Field.CT_PORT_DST;
import static io.heddle.framework.flow.Field.CT_PORT_SRC;
import static io.heddle.framework.flow.Field.CT_PROTO;
import static io.heddle.framework.flow.Field.CT_STATE;
import static io.heddle.framework.flow.Field.CT_ZONE;
import static io.heddle.framework.flow.Field.DATAPATH;
import static io.heddle.framework.flow.Field.ETH_SRC;
import static io.heddle.framework.flow.Field.ETH_TYPE;
import static io.heddle.framework.flow.Field.FLAGS;
import static io.heddle.framework.flow.Field.FUNCTION;
import static io.heddle.framework.flow.Field.ICMPV4_TYPE;
import static io.heddle.framework.flow.Field.ICMPV6_CODE;
import static io.heddle.framework.flow.Field.ICMPV6_TYPE;
import static io.heddle.framework.flow.Field.INPORT;
import static io.heddle.framework.flow.Field.IPV4_DST;
import static io.heddle.framework.flow.Field.IPV4_SRC;
import static io.heddle.framework.flow.Field.IPV6_DST;
import static io.heddle.framework.flow.Field.IPV6_SRC;
import static io.heddle.framework.flow.Field.IP_FRAG;
import static io.heddle.framework.flow.Field.IP_PROTO;
import static io.heddle.framework.flow.Field.OUTPORT;
import static io.heddle.framework.flow.Field.PACKET_MARK;
import static io.heddle.framework.flow.Field.POLICY_CHAIN;
import static io.heddle.framework.flow.Field.SCTP_DST;
import static io.heddle.framework.flow.Field.SCTP_SRC;
import static io.heddle.framework.flow.Field.TCP_DST;
import static io.heddle.framework.flow.Field.TCP_SRC;
import static io.heddle.framework.flow.Field.UDP_DST;
import static io.heddle.framework.flow.Field.UDP_SRC;

import com.google.common.collect.Sets;
import java.util.Set;

/** Fields that several tables match. */
final class FieldSets {
  /** The fields that policies in a chain may match, and the number of their chain. */
  static final Set<Field> CHAINED =
      headersAnd(DATAPATH, INPORT, OUTPORT, POLICY_CHAIN, CONJUNCTION, PACKET_MARK);

  /** The fields that rules may match: all headers, connections and port groups. */
  static final Set<Field> FILTERED =
      headersAnd(DATAPATH, CLASS, CT_STATE, CT_MARK, CT_LABEL, CONJUNCTION, PACKET_MARK);

  /** The fields that decide how the connection of a judged packet is stored. */
  static final Set<Field> STORED =
      Set.of(
          DATAPATH,
          CLASS,
          FLAGS,
          FUNCTION,
          Field.MARKS,
          ETH_TYPE,
          IP_PROTO,
          IP_FRAG,
          CT_STATE,
          CT_LABEL);

  /** The fields that identify connections that are tracked. */
  static final Set<Field> CONNECTIONS =
      Set.of(
          ETH_TYPE,
          CT_STATE,
          CT_ZONE,
          CT_PROTO,
          CT_IPV4_SRC,
          CT_IPV4_DST,
          CT_IPV6_SRC,
          CT_IPV6_DST,
          CT_PORT_SRC,
          CT_PORT_DST);

  /** The fields that identify connections, within a datapath. */
  static final Set<Field> ENDS =
      Set.of(
          DATAPATH, INPORT, ETH_TYPE, IP_PROTO, IPV4_SRC, IPV4_DST, IPV6_SRC, IPV6_DST, TCP_SRC,
          TCP_DST, UDP_SRC, UDP_DST, SCTP_SRC, SCTP_DST);

  /** The fields that decide whether the port of a moved VM picks up a connection. */
  static final Set<Field> PICKED_UP =
      Set.of(
          DATAPATH,
          INPORT,
          FLAGS,
          Field.MARKS,
          CT_STATE,
          ETH_TYPE,
          IP_PROTO,
          IP_FRAG,
          Field.TCP_FLAGS,
          TCP_SRC);

  /** The fields of packets that are copied for the mirrors of a port. */
  static final Set<Field> COPIED = Set.of(DATAPATH, ETH_TYPE, IP_PROTO, UDP_DST);

  /** The fields of frames that leave by one port. */
  static final Set<Field> LEAVING =
      Set.of(
          DATAPATH,
          OUTPORT,
          ETH_SRC,
          ETH_TYPE,
          ARP_OP,
          ARP_SPA,
          ARP_TPA,
          IPV4_SRC,
          IPV6_SRC,
          IP_PROTO,
          ICMPV4_TYPE,
          ICMPV6_TYPE,
          ICMPV6_CODE);

  private FieldSets() {}

  private static Set<Field> headersAnd(Field... more) {
    return Sets.union(Field.HEADERS, Set.of(more)).immutableCopy();
  }
}
