package io.heddle.it.packets;

import java.nio.file.Path;
import java.util.List;

/** {@link PacketsIT} with all packet files. */
class PacketsSoak extends PacketsIT {
  @Override
  List<Path> chosen(List<Path> files) {
    return files;
  }
}
