package io.heddle.northbound.client.everyday;

import io.heddle.northbound.failure.CommandFailure;
import io.heddle.v1.PortResource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options that "port add" and "port set" have in common. */
final class PortOptions {
  @Option(
      names = "--further-addresses",
      split = ",",
      paramLabel = "ADDRESS",
      description = "further addresses of the VM in the network")
  private List<String> further = new ArrayList<>();

  @Option(
      names = "--virtual-ips",
      split = ",",
      paramLabel = "ADDRESS",
      description = "addresses that it shares with other ports, as with keepalived")
  private List<String> virtual = new ArrayList<>();

  @Option(
      names = "--egress-kbps",
      paramLabel = "RATE",
      description = "the limit for what the VM sends, in kbit/s; 0 for none")
  private Optional<Integer> egress;

  @Option(
      names = "--ingress-kbps",
      paramLabel = "RATE",
      description = "the same for what it receives")
  private Optional<Integer> ingress;

  void addTo(PortResource.Builder port) {
    if (egress.orElse(0) < 0 || ingress.orElse(0) < 0) {
      throw CommandFailure.invalid("a rate cannot be negative");
    }
    port.addAllFurtherAddresses(further).addAllVirtualIps(virtual);
    egress.ifPresent(port::setEgressKbps);
    ingress.ifPresent(port::setIngressKbps);
  }
}
