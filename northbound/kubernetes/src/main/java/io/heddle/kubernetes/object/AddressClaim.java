package io.heddle.kubernetes.object;

import io.heddle.model.net.Address;
import java.util.List;

/**
 * An IPAMClaim, which keeps the addresses of an interface while no pod has them.
 *
 * @param network the field "name" in the configuration of a NetworkAttachmentDefinition
 * @param addresses those in its status
 */
public record AddressClaim(String uid, String network, List<Address> addresses)
    implements ClusterObject {
  static AddressClaim read(Fields object) {
    return new AddressClaim(
        object.at("metadata", "uid").text(),
        object.at("spec", "network").text(),
        AddressWish.ips(object.at("status", "ips")));
  }
}
