package io.heddle.openflow.message;

/** Constants of OpenFlow 1.3.5, of the ONF's extensions to it and of Open vSwitch's (Nicira). */
public final class Protocol {
  public static final int VERSION = 4;

  /** Size of the header of every message (version, type, length, xid), in bytes. */
  public static final int HEADER = 8;

  /** Maximum length of a message in bytes; its length field has 16 bits. */
  public static final int LONGEST_MESSAGE = 0xffff;

  // ofp_type, section 7.1.
  public static final int HELLO = 0;
  public static final int ERROR = 1;
  public static final int ECHO_REQUEST = 2;
  public static final int ECHO_REPLY = 3;
  public static final int EXPERIMENTER = 4;
  public static final int FEATURES_REQUEST = 5;
  public static final int FEATURES_REPLY = 6;
  public static final int SET_CONFIG = 9;
  public static final int PACKET_IN = 10;
  public static final int FLOW_REMOVED = 11;
  public static final int PACKET_OUT = 13;
  public static final int FLOW_MOD = 14;
  public static final int MULTIPART_REQUEST = 18;
  public static final int MULTIPART_REPLY = 19;
  public static final int BARRIER_REQUEST = 20;
  public static final int BARRIER_REPLY = 21;
  public static final int ROLE_REQUEST = 24;
  public static final int ROLE_REPLY = 25;
  public static final int SET_ASYNC = 28;
  public static final int GROUP_MOD = 15;
  public static final int METER_MOD = 29;

  public static final int HELLO_VERSION_BITMAP = 1;

  // ofp_flow_mod, section 7.3.4.1.
  public static final int FLOW_ADD = 0;
  public static final int FLOW_DELETE = 3;

  /** The flag OFPFF_SEND_FLOW_REM, and the bit of OFPRR_DELETE among asynchronous messages. */
  public static final int FLOW_REPORTS_REMOVAL = 1;

  public static final int REMOVED_BY_DELETION = 1 << 2;
  public static final long NO_BUFFER = 0xffff_ffffL;
  public static final long ANY = 0xffff_ffffL;
  public static final int ALL_TABLES = 0xff;

  public static final int MATCH_OXM = 1;
  public static final int INSTRUCTION_GOTO_TABLE = 1;
  public static final int INSTRUCTION_APPLY_ACTIONS = 4;
  public static final int INSTRUCTION_METER = 6;
  public static final int ACTION_OUTPUT = 0;
  public static final int ACTION_PUSH_VLAN = 17;
  public static final int ACTION_POP_VLAN = 18;
  public static final int ACTION_SET_QUEUE = 21;
  public static final int ACTION_GROUP = 22;
  public static final int ACTION_DEC_NW_TTL = 24;
  public static final int ACTION_SET_FIELD = 25;
  public static final int ACTION_EXPERIMENTER = 0xffff;

  /** OFPP_MAX: no port of a switch has this number or a higher one. */
  public static final int NX_FIRST_RESERVED = 0xff00;

  /** The highest number that a port can have. */
  public static final int NX_LAST_PORT = NX_FIRST_RESERVED - 1;

  /** OFPP_IN_PORT as the port of a resubmit, which then keeps the packet's ingress port. */
  public static final int NX_IN_PORT = 0xfff8;

  /** OFPP_LOCAL: the bridge's own interface. */
  public static final int NX_LOCAL = 0xfffe;

  /** Ingress port of packet-outs that came by no port. */
  public static final long PORT_CONTROLLER = 0xffff_fffdL;

  /**
   * Flag of ofp_switch_config (section 7.3.2; ovs-ofctl(8), "set-frags"): first fragments keep
   * their ports.
   */
  public static final int FRAGMENTS_NX_MATCH = 3;

  /** The default of miss_send_len, in bytes. */
  public static final int MISS_SEND_LENGTH = 128;

  // Bit of ofp_packet_in_reason (section 7.4.1) for packets that an action sends.
  public static final int PACKETS_OF_ACTIONS = 1 << 1;

  // The reason that the copies for captures give.
  public static final int REASON_NO_MATCH = 0;

  // ofp_meter_mod, section 7.3.4.5.
  /** Open vSwitch's own command. */
  public static final int GROUP_ADD_OR_MODIFY = 0x8000;

  public static final int GROUP_SELECT = 1;
  public static final int GROUP_INDIRECT = 2;
  public static final int METER_ADD = 0;
  public static final int METER_MODIFY = 1;
  public static final int METER_DELETE = 2;
  public static final int METER_KILOBITS_AND_BURST = 1 | 4;
  public static final int METER_PACKETS_AND_BURST = 2 | 4;
  public static final int METER_BAND_DROP = 1;

  // ofp_multipart_types, section 7.3.5.
  public static final int MULTIPART_FLOW = 1;
  public static final int MULTIPART_AGGREGATE = 2;
  public static final int MULTIPART_TABLE = 3;
  public static final int MULTIPART_PORT = 4;
  public static final int MULTIPART_GROUP_DESCRIPTION = 7;
  public static final int MULTIPART_METER = 9;
  public static final int MULTIPART_METER_CONFIG = 10;
  public static final int MULTIPART_METER_FEATURES = 11;
  public static final int ALL_PORTS = 0xffff_ffff;
  public static final long ALL_METERS = 0xffff_ffffL;
  public static final int REPLY_MORE = 1;

  // ofp_controller_role, section 7.3.9.
  public static final int ROLE_NO_CHANGE = 0;
  public static final int ROLE_EQUAL = 1;
  public static final int ROLE_MASTER = 2;
  public static final int ROLE_SLAVE = 3;

  // ofp_error_type, section 7.4.4.
  public static final int ERROR_HELLO_FAILED = 0;
  public static final int ERROR_BAD_REQUEST = 1;
  public static final int BAD_REQUEST_IS_SLAVE = 10;
  public static final int ERROR_ROLE_REQUEST_FAILED = 11;
  public static final int ROLE_STALE = 0;
  public static final int ERROR_METER_MOD_FAILED = 12;
  public static final int METER_EXISTS = 1;
  public static final int METER_UNKNOWN = 3;
  public static final int ERROR_EXPERIMENTER = 0xffff;

  /** Tells a controller that another one has taken its role (ONF extension 191, OpenFlow 1.4). */
  public static final int ONF_ROLE_STATUS = 1911;

  // ONF extension 230, bundles (ONF TS-020, "OpenFlow Extensions 1.3.x Package 2").
  public static final int ONF = 0x4f4e4600;
  public static final int ONF_BUNDLE_CONTROL = 2300;
  public static final int ONF_BUNDLE_ADD = 2301;
  public static final int BUNDLE_OPEN = 0;
  public static final int BUNDLE_COMMIT = 4;
  public static final int BUNDLE_COMMITTED = 5;
  public static final int BUNDLE_DISCARD = 6;

  /** First error type of bundles; the order is that of OpenFlow 1.4 section 7.5.4.18. */
  public static final int ONF_BUNDLE_FAILED = 2300;

  public static final int BUNDLE_BAD_ID = 2;
  public static final int BUNDLE_TIMEOUT = 14;

  /** Bundle flags: all or nothing, and in the order sent. */
  public static final int BUNDLE_ATOMIC_ORDERED = 3;

  // Open vSwitch's extensions, include/openflow/nicira-ext.h and lib/ofp-actions.c there.
  public static final int NICIRA = 0x2320;
  public static final int NX_REGISTERS = 1;
  public static final int NX_SET_PACKET_IN_FORMAT = 16;
  public static final int NX_FORMAT_PACKET_IN2 = 2;
  public static final int NX_PACKET_IN2 = 30;
  public static final int NX_REG_MOVE = 6;
  public static final int NX_STACK_PUSH = 27;
  public static final int NX_STACK_POP = 28;
  public static final int NX_REG_LOAD = 7;
  public static final int NX_NOTE = 8;
  public static final int NX_MULTIPATH = 10;
  public static final int NX_BUNDLE_LOAD = 13;
  public static final int NX_ACTIVE_BACKUP = 0;
  public static final int NX_HASH_ETH_SRC = 0;
  public static final int NX_RESUBMIT_TABLE = 14;
  public static final int NX_LEARN2 = 45;
  public static final int NX_CONTROLLER2 = 37;
  public static final int NX_CONTROLLER_REASON = 2;
  public static final int NX_CONTROLLER_USERDATA = 3;
  public static final int NX_CONTROLLER_METER = 5;
  public static final int NX_CLONE = 42;
  public static final int NX_CHECK_PKT_LARGER = 49;
  public static final int NX_CONJUNCTION = 34;
  public static final int NX_CT = 35;
  public static final int NX_NAT = 36;
  public static final int NX_OUTPUT_TRUNC = 39;
  public static final int NX_SAMPLE = 29;
  public static final int NX_CT_CLEAR = 43;
  public static final int NX_CT_COMMIT = 1;
  public static final int NX_CT_NO_TABLE = 0xff;
  public static final int NX_LEARN_DELETE_LEARNED = 2;
  public static final int NX_HIGHEST_RANDOM_WEIGHT = 2;
  public static final int NX_TLV_TABLE_MOD = 24;
  public static final int NX_CT_FLUSH_ZONE = 29;
  public static final int NX_CT_FLUSH = 32;
  public static final int NX_CT_ORIGINAL = 0;
  public static final int NX_CT_REPLY = 1;
  public static final int NX_CT_ZONE = 2;
  public static final int NX_CT_TUPLE_SRC = 0;
  public static final int NX_CT_TUPLE_DST = 1;
  public static final int NX_CT_TUPLE_SRC_PORT = 2;
  public static final int NX_CT_TUPLE_DST_PORT = 3;
  public static final int NX_TLV_TABLE_REQUEST = 25;
  public static final int NX_TLV_TABLE_REPLY = 26;

  private Protocol() {}
}
