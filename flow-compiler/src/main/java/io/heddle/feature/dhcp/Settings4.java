package io.heddle.feature.dhcp;

import io.heddle.framework.flow.Family;
import io.heddle.model.net.Prefix;
import io.heddle.v1.DhcpOptions;
import java.util.Map;
import java.util.Optional;

/**
 * What a row tells clients of DHCPv4.
 *
 * @param server the server's address
 * @param serverMac its MAC address
 * @param options data by option, without those below
 * @param nextServer the server with the boot file; empty for none
 * @param bootFile the boot file; with {@code otherBootFile} that of iPXE
 * @param otherBootFile the boot file of clients that are not iPXE; empty if all have the same
 */
record Settings4(
    Prefix network,
    byte[] server,
    long serverMac,
    Map<RowOption, byte[]> options,
    Optional<byte[]> nextServer,
    Optional<byte[]> bootFile,
    Optional<byte[]> otherBootFile) {
  private static final String SERVER_MAC = "server_mac";
  private static final String NEXT_SERVER = "next_server";
  private static final String OTHER_BOOT_FILE = "bootfile_name_alt";

  static OptionTexts.Result<Settings4> of(DhcpOptions row) {
    var texts = new OptionTexts(row);
    var mac = texts.take(SERVER_MAC, OptionType::mac);
    var nextServer =
        texts.take(NEXT_SERVER, text -> OptionType.address(OptionType.unquoted(text), true));
    var otherBootFile = texts.take(OTHER_BOOT_FILE, OptionType.TEXT::encode);
    var options = texts.encoded(Options4.ALL);
    var network = Prefix.of(row.getCidr());
    options.putIfAbsent(Options4.NETMASK, netmask(network));
    var bootFile = Optional.ofNullable(options.remove(Options4.BOOTFILE_NAME));
    var settings =
        Optional.ofNullable(options.get(Options4.SERVER_ID))
            .filter(server -> server.length == 4 && options.containsKey(Options4.LEASE_TIME))
            .flatMap(
                server ->
                    mac.map(
                        m ->
                            new Settings4(
                                network, server, m, options, nextServer, bootFile, otherBootFile)));
    return texts.result(settings, "server_id, server_mac and lease_time");
  }

  private static byte[] netmask(Prefix network) {
    return Family.of(network.address())
        .mask(network.length())
        .bytes(network.address().bits() / Byte.SIZE);
  }

  /** The boot file for a client. */
  Optional<byte[]> bootFile(boolean ipxe) {
    return ipxe ? bootFile.or(() -> otherBootFile) : otherBootFile.or(() -> bootFile);
  }
}
