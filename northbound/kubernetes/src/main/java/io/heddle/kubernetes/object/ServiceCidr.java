package io.heddle.kubernetes.object;

import java.util.List;

/** The networks from which services get their cluster IPs. */
public record ServiceCidr(List<Cidr> networks) implements ClusterObject {
  static ServiceCidr read(Fields object) {
    return new ServiceCidr(Cidr.valid(object.at("spec", "cidrs").texts()));
  }
}
