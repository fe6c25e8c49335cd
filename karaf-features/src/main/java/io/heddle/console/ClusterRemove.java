package io.heddle.console;

import io.heddle.model.cluster.Cluster;
import io.heddle.model.store.Store.UnavailableException;
import java.util.concurrent.ExecutionException;
import org.apache.karaf.shell.api.action.Argument;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.lifecycle.Service;
import org.apache.karaf.shell.api.console.Session;

/** {@code heddle:cluster-remove}. */
@Service
@Command(
    scope = "heddle",
    name = "cluster-remove",
    description = "Removes a member that will not return")
public final class ClusterRemove extends HeddleCommand {
  @Argument(index = 0, name = "member", description = "Its name", required = true)
  private String name;

  @Override
  void run(Session session) throws Exception {
    try {
      service(Cluster.class).remove(name).get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof IllegalArgumentException
          || e.getCause() instanceof UnavailableException) {
        throw new IllegalArgumentException(e.getCause().getMessage(), e);
      }
      throw e;
    }
    session.getConsole().printf("Removed member %s.%n", name);
  }
}
