package io.heddle.feature.nat;

import io.heddle.framework.flow.Family;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;

/**
 * The source addresses of translated connections, in an option of a router.
 *
 * @param all at most one of each IP version; empty if the text is not valid
 */
public record SourceAddresses(List<Address> all, boolean valid) {
  private static final SourceAddresses INVALID = new SourceAddresses(List.of(), false);

  public static SourceAddresses of(String text) {
    var all = new ArrayList<Address>();
    var families = new HashSet<Family>();
    for (var word : text.strip().split("\\s+", -1)) {
      var ip = AddressText.address(word);
      if (ip.isEmpty() || !families.add(Family.of(ip.get()))) {
        return INVALID;
      }
      all.add(ip.get());
    }
    return new SourceAddresses(List.copyOf(all), true);
  }
}
