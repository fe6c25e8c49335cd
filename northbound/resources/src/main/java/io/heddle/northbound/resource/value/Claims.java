package io.heddle.northbound.resource.value;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.heddle.model.net.Address;
import io.heddle.model.net.AddressText;
import java.util.List;

/** The addresses that a change asks for. Heddle chooses none of them for another resource. */
public final class Claims {
  /** The place of addresses whose network or uplink is not known yet. */
  public static final String ANYWHERE = "";

  private final SetMultimap<Address, String> places = HashMultimap.create();

  /** Skips invalid texts, which are refused later. */
  public void add(String network, List<String> texts) {
    texts.forEach(text -> AddressText.address(text).ifPresent(one -> places.put(one, network)));
  }

  public boolean contains(String network, Address address) {
    return places.containsEntry(address, network) || places.containsEntry(address, ANYWHERE);
  }
}
