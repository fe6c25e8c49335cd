package io.heddle.kubernetes.store;

import io.heddle.kubernetes.object.AddressRequest;
import io.heddle.model.net.Address;
import java.util.List;
import java.util.Map;

/**
 * The addresses that the status of a service must get.
 *
 * @param addresses none if it loses them
 */
public record Grant(Part.Subject service, List<Address> addresses) {
  public Patch patch() {
    var ingress = addresses.stream().map(ip -> Map.of("ip", ip.toString())).toList();
    var condition =
        ingress.isEmpty()
            ? Map.of("type", AddressRequest.CONDITION, "$patch", "delete")
            : Patch.condition(AddressRequest.CONDITION, true, "AddressPool", "");
    return Patch.status(
        service,
        "its addresses",
        Map.of("loadBalancer", Map.of("ingress", ingress), "conditions", List.of(condition)));
  }
}
