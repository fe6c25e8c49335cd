package io.heddle.northbound.client.argument;

import io.heddle.client.ClientFolder;
import io.heddle.northbound.authority.ClusterFolder;
import io.heddle.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The cluster that this machine has joined as a member, or this user as a client.
 *
 * @param members the addresses of their APIs
 */
public record JoinedCluster(List<String> members, TlsFiles tls) {
  /** The script heddlectl sets this property to the data folder. Without it, no files are read. */
  private static final String DATA = "heddle.data";

  public static Optional<JoinedCluster> find() {
    var data = System.getProperty(DATA);
    if (data == null) {
      return Optional.empty();
    }
    try {
      var member = ClusterFolder.in(Path.of(data));
      return member.exists() ? Optional.of(ofMember(member)) : ofClient();
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "the files of the joined cluster cannot be read: " + e.getMessage(), e);
    }
  }

  /** Returns the folder of the member on this machine, if a value of --server names its cluster. */
  public static Optional<ClusterFolder> folderFor(String servers) {
    return find()
        .filter(joined -> joined.hasMember(servers))
        .map(joined -> ClusterFolder.in(Path.of(System.getProperty(DATA))));
  }

  public static JoinedCluster ofMember(ClusterFolder folder) throws IOException {
    var port = folder.apiPort().map(number -> ":" + number).orElse("");
    var all = folder.members();
    var ownFirst =
        Stream.concat(Stream.ofNullable(all.get(folder.member())), all.values().stream());
    return new JoinedCluster(
        ownFirst.map(member -> host(member) + port).distinct().toList(), folder.tls());
  }

  private static Optional<JoinedCluster> ofClient() throws IOException {
    var folder = ClientFolder.ofUser();
    return folder.exists()
        ? Optional.of(new JoinedCluster(folder.members(), folder.tls()))
        : Optional.empty();
  }

  public String servers() {
    return String.join(",", members);
  }

  /** Whether a value of --server names a member, with any port. */
  boolean hasMember(String servers) {
    var hosts = members.stream().map(JoinedCluster::host).toList();
    return Stream.of(servers.split(",", -1)).map(JoinedCluster::host).anyMatch(hosts::contains);
  }

  private static String host(String address) {
    return address.strip().replaceFirst(":\\d+$", "");
  }
}
