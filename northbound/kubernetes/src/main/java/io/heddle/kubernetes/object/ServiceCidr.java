package io.heddle.kubernetes.object;

import io.heddle.model.net.Prefix;
import java.util.List;

/** The networks from which services get their cluster IPs. */
public record ServiceCidr(List<Prefix> networks) implements ClusterObject {
  static ServiceCidr read(Fields object) {
    return new ServiceCidr(Cidrs.valid(object.at("spec", "cidrs").texts()));
  }
}
