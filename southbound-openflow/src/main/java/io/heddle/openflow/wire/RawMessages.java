package io.heddle.openflow.wire;

import org.opendaylight.openflowjava.protocol.api.extensibility.OFDeserializer;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.protocol.rev130731.OfHeader;
import org.opendaylight.yangtools.binding.DataObject;
import org.opendaylight.yangtools.yang.common.Uint32;
import org.opendaylight.yangtools.yang.common.Uint8;

/**
 * Passes whole messages through openflowjava without its own message model. The model lacks some
 * messages, above all errors of Open vSwitch's extensions, and the library drops those.
 */
record RawMessages(OpenflowMessage message) implements DataObject, OfHeader {
  static final Uint8 OPENFLOW_13 = Uint8.valueOf(4);

  /** Restores the version byte, which the library removes before it calls the deserializer. */
  static OFDeserializer<RawMessages> deserializer(int version) {
    return buffer -> {
      var bytes = new byte[1 + buffer.writerIndex()];
      bytes[0] = (byte) version;
      buffer.getBytes(0, bytes, 1, buffer.writerIndex());
      buffer.readerIndex(buffer.writerIndex());
      return new RawMessages(new OpenflowMessage(bytes));
    };
  }

  @Override
  public Uint8 getVersion() {
    return OPENFLOW_13;
  }

  /** Required by the interface, but not used. */
  @Override
  public Uint32 getXid() {
    return Uint32.ZERO;
  }

  @Override
  public Class<RawMessages> implementedInterface() {
    return RawMessages.class;
  }
}
