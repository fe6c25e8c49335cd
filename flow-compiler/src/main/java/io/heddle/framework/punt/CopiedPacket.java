package io.heddle.framework.punt;

import com.google.protobuf.ByteString;
import io.heddle.framework.flow.Action;
import io.heddle.framework.flow.Bits;
import io.heddle.framework.flow.Field;
import java.util.Map;

/**
 * A packet-in for a capture.
 *
 * @param frame at least an Ethernet header; Linux may have reassembled up to 64 kB
 * @param registers the fields that are no headers, without those that were 0
 */
public record CopiedPacket(Action.Copy why, ByteString frame, Map<Field, Bits> registers) {}
