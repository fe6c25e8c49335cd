package io.heddle.console;

import com.google.gson.JsonParser;
import io.heddle.model.analysis.AccessAnalysis;
import io.heddle.model.store.Store;
import io.heddle.northbound.view.AccessView;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.apache.karaf.shell.api.action.Command;
import org.apache.karaf.shell.api.action.lifecycle.Service;

/** {@code heddle:verify}. */
@Service
@Command(
    scope = "heddle",
    name = "verify",
    description = "Checks all guards, and lists the ACLs that can never match")
public final class VerifyCommand extends QueryCommand {
  @Override
  Answer answer() throws InterruptedException {
    try {
      var verification =
          service(AccessAnalysis.class).verify(service(Store.class).snapshot()).get();
      return new Answer(
          () -> lines(String.join("\n", AccessView.lines(verification))) + "\n",
          () -> JsonParser.parseString(AccessView.json(verification)),
          Optional.of("Not all guards hold.").filter(any -> !AccessView.holds(verification)));
    } catch (ExecutionException e) {
      throw new IllegalArgumentException(e.getCause().getMessage(), e);
    }
  }
}
