package io.heddle.framework.plan;

import io.heddle.engine.Query;
import java.util.List;
import java.util.UUID;

/**
 * How the proofs of guards account for a feature. They rest on a model of the flows in {@code
 * reach.network}, so a way that the model lacks would let a false guard hold.
 */
public sealed interface Coverage {
  /** The model follows the feature's packets, or doubts those that it cannot follow. */
  Coverage MODELLED = Plain.MODELLED;

  /**
   * The feature changes for no unicast packet which ports get it. It may answer, count, mark or
   * carry packets, or handle broadcasts and multicast.
   */
  Coverage NO_WAY = Plain.NO_WAY;

  enum Plain implements Coverage {
    MODELLED,
    NO_WAY
  }

  /**
   * The feature opens ways that the model lacks. No guard against access holds where they may lead.
   *
   * @param rows finds the rows that open them. It may read the relations of {@code topology}
   */
  record Doubted(Query<List<Doubt>> rows) implements Coverage {}

  /**
   * @param verb what the row does, such as "gets packets for other ports"
   */
  record Doubt(Bypass bypass, UUID row, String verb) {}

  /** What a row in doubt is. */
  enum Bypass {
    /** A switch port whose packets may arrive anywhere. */
    SENDER,
    /** A switch port that may get any packet. */
    RECEIVER,
    /** A switch with a way to the outside that is no port. */
    EXIT,
    /** A router with such a way. */
    ROUTER_EXIT
  }
}
