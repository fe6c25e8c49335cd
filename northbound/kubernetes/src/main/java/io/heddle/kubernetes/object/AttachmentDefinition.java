package io.heddle.kubernetes.object;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * A NetworkAttachmentDefinition whose plugin is heddle-cni.
 *
 * @param logicalSwitch the field "switch" of the plugin's configuration; may be empty
 * @param name that of the configuration, which claims refer to
 * @param ofTenant whether the plugin has the field "network", as the definitions of tenant networks
 *     do
 * @param subnets the field "subnets" of these; may be empty
 */
public record AttachmentDefinition(
    String logicalSwitch, String name, boolean ofTenant, String subnets) implements ClusterObject {
  static Optional<AttachmentDefinition> read(Fields object) {
    var config = Fields.parse(object.at("spec", "config").text());
    return Stream.concat(Stream.of(config), config.at("plugins").list().stream())
        .filter(plugin -> plugin.at("type").text().equals("heddle-cni"))
        .findFirst()
        .map(
            plugin ->
                new AttachmentDefinition(
                    plugin.at("switch").text(),
                    config.at("name").text(object.at("metadata", "name").text()),
                    plugin.at("network").isPresent(),
                    plugin.at("subnets").text()));
  }
}
