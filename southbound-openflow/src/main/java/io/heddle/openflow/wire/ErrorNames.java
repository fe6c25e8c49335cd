package io.heddle.openflow.wire;

import java.util.Optional;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.common.types.rev130731.BadActionCode;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.common.types.rev130731.BadInstructionCode;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.common.types.rev130731.BadMatchCode;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.common.types.rev130731.BadRequestCode;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.common.types.rev130731.ErrorType;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.common.types.rev130731.FlowModFailedCode;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.common.types.rev130731.GroupModFailedCode;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.common.types.rev130731.MeterModFailedCode;
import org.opendaylight.yang.gen.v1.urn.opendaylight.openflow.common.types.rev130731.RoleRequestFailedCode;
import org.opendaylight.yangtools.binding.EnumTypeObject;

/** The names of standard errors (OpenFlow 1.3 section 7.4.4), from openflowjava's model. */
public final class ErrorNames {
  private ErrorNames() {}

  /** Returns a text such as "BAD_MATCH BAD_PREREQ", with numbers in place of unknown names. */
  public static String of(int type, int code) {
    var known = Optional.ofNullable(ErrorType.forValue(type));
    return known.map(ErrorType::getName).orElse("error type " + type)
        + " "
        + known.flatMap(t -> code(t, code)).map(EnumTypeObject::getName).orElse("code " + code);
  }

  private static Optional<EnumTypeObject> code(ErrorType type, int code) {
    return Optional.ofNullable(
        switch (type) {
          case BADREQUEST -> BadRequestCode.forValue(code);
          case BADACTION -> BadActionCode.forValue(code);
          case BADINSTRUCTION -> BadInstructionCode.forValue(code);
          case BADMATCH -> BadMatchCode.forValue(code);
          case FLOWMODFAILED -> FlowModFailedCode.forValue(code);
          case GROUPMODFAILED -> GroupModFailedCode.forValue(code);
          case ROLEREQUESTFAILED -> RoleRequestFailedCode.forValue(code);
          case METERMODFAILED -> MeterModFailedCode.forValue(code);
          default -> null;
        });
  }
}
