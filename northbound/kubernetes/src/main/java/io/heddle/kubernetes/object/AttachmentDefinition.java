package io.heddle.kubernetes.object;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * A NetworkAttachmentDefinition whose plugin is heddle-cni.
 *
 * @param logicalSwitch the field "switch" of the plugin's configuration; may be empty
 */
public record AttachmentDefinition(String logicalSwitch) implements ClusterObject {
  static Optional<AttachmentDefinition> read(Fields object) {
    var config = Fields.parse(object.at("spec", "config").text());
    return Stream.concat(Stream.of(config), config.at("plugins").list().stream())
        .filter(plugin -> plugin.at("type").text().equals("heddle-cni"))
        .findFirst()
        .map(plugin -> new AttachmentDefinition(plugin.at("switch").text()));
  }
}
