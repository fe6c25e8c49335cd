package io.heddle.kubernetes.store;

import io.heddle.model.net.Address;
import java.util.List;

/**
 * The addresses that the status of a service must get.
 *
 * @param addresses none if it loses them
 */
public record Grant(Part.Subject service, List<Address> addresses) {}
