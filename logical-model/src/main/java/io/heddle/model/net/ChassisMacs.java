package io.heddle.model.net;

import io.heddle.runtime.Threshold;
import io.heddle.v1.Chassis;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * The MAC addresses with which a host sends packets that it has routed into physical networks. They
 * follow from its name. {@code external_ids:ovn-chassis-mac-mappings} can contain others for the
 * first router of a network: "physnet1:aa:bb:cc:dd:ee:01,physnet2:…" (ovn-controller(8)).
 *
 * @param given those of the row, by network
 * @param blocks the addresses that follow from the name
 * @param faults what is wrong with the text, worded for operators
 */
public record ChassisMacs(Map<String, Long> given, List<Block> blocks, List<String> faults) {
  public static final String KEY = "ovn-chassis-mac-mappings";

  /**
   * Number of addresses of a host. If more routers are connected to one network, the others share
   * the last address.
   */
  public static final int MOST = 8_192;

  /** Number of addresses in the first block, which is enough for most networks. */
  public static final int FEW = 64;

  /**
   * Consecutive addresses. Their last bits are the number of a router.
   *
   * @param size a power of two
   */
  public record Block(long first, int size) {}

  /**
   * The form of a block.
   *
   * @param prefix the same on all hosts
   * @param own the bits that follow from the name
   */
  public record Form(long prefix, long own, int size) {
    private Block of(long hash) {
      return new Block(prefix | (hash & own), size);
    }
  }

  private static final Form SMALL = new Form(0x0ad0_0000_0000L, 0x000f_ffff_ffffL & -FEW, FEW);
  private static final Form LARGE = new Form(0x1a00_0000_0000L, 0x00ff_ffff_ffffL & -MOST, MOST);

  /** The form of the block with the address for a router. */
  public static Form form(int router) {
    return router < Threshold.FEW_ROUTERS_IN_VLAN.of(FEW) ? SMALL : LARGE;
  }

  public static ChassisMacs of(Chassis chassis) {
    var name = ("MAC addresses of " + chassis.getName()).getBytes(StandardCharsets.UTF_8);
    long hash = UUID.nameUUIDFromBytes(name).getLeastSignificantBits();

    var macs = new LinkedHashMap<String, Long>();
    var faults = new ArrayList<String>();
    for (var part : chassis.getOtherConfigOrDefault(KEY, "").split(",", -1)) {
      parse(part.strip(), macs, faults);
    }
    return new ChassisMacs(
        Map.copyOf(macs), List.of(SMALL.of(hash), LARGE.of(hash)), List.copyOf(faults));
  }

  private static void parse(String mapping, Map<String, Long> macs, List<String> faults) {
    int colon = mapping.indexOf(':');
    var network = colon < 0 ? "" : mapping.substring(0, colon).strip();
    var mac = mapping.substring(colon + 1).strip();
    if (mapping.isEmpty()) {
      return;
    }
    if (network.isEmpty() || PortAddresses.macFault(mac).isPresent()) {
      faults.add(
          KEY
              + " contains "
              + Quoted.of(mapping)
              + ", which is not NETWORK:MAC; write it in this form");
    } else if (macs.putIfAbsent(network, PortAddresses.macBits(mac)) != null) {
      faults.add(KEY + " contains the network " + Quoted.of(network) + " twice; remove one");
    }
  }

  /**
   * Returns the address for packets of one of the routers in a physical network.
   *
   * @param router 0 for the first one
   */
  public long mac(String network, int router) {
    int number = Math.min(router, MOST - 1);
    return number == 0 ? given.getOrDefault(network, derived(0)) : derived(number);
  }

  /** Returns the address that the row contains for a physical network. */
  public Optional<Long> given(String network) {
    return Optional.ofNullable(given.get(network));
  }

  /** Returns the address for the packets of a router in networks for which none is given. */
  public long derived(int router) {
    return blocks.get(form(router).equals(SMALL) ? 0 : 1).first() + router;
  }
}
