package io.heddle.it.survival;

/** What happens to a {@link SurvivalNetwork} while it has connections. */
public enum Event {
  /** The control. */
  NOTHING,

  /** VMs migrate. */
  MOVE {
    @Override
    void happen(SurvivalNetwork network) {
      network.migrate();
    }
  },

  /** VMs migrate whose ACLs accept no connection from their own servers' ports. */
  RESTRICTED_MOVE {
    @Override
    void prepare(SurvivalNetwork network) {
      network.restrictEgress(true);
    }

    @Override
    void happen(SurvivalNetwork network) {
      network.migrate();
    }

    @Override
    void undo(SurvivalNetwork network) {
      network.restrictEgress(false);
    }
  };

  /** Runs before the connections open. */
  void prepare(SurvivalNetwork network) {}

  void happen(SurvivalNetwork network) {}

  /** Makes the network ready for the next event. */
  void undo(SurvivalNetwork network) {}
}
