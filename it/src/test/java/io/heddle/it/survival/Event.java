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
  },

  /** The first gateway is drained and stays on. No gateway searches. */
  DRAIN {
    @Override
    void prepare(SurvivalNetwork network) {
      network.gateways().prepare(/* searches= */ false);
    }

    @Override
    void happen(SurvivalNetwork network) {
      network.gateways().drain();
    }

    @Override
    void undo(SurvivalNetwork network) {
      network.gateways().undrain();
    }
  },

  /** The first gateway is drained and switched off, with search_connections. */
  DRAIN_AND_OFF {
    @Override
    void prepare(SurvivalNetwork network) {
      network.gateways().prepare(/* searches= */ true);
    }

    @Override
    void happen(SurvivalNetwork network) {
      network.gateways().drain();
      network.gateways().kill();
    }

    @Override
    void undo(SurvivalNetwork network) {
      network.gateways().start();
      network.gateways().undrain();
    }
  },

  /** The first gateway is killed, with search_connections. */
  FAILURE {
    @Override
    void prepare(SurvivalNetwork network) {
      network.gateways().prepare(/* searches= */ true);
    }

    @Override
    void happen(SurvivalNetwork network) {
      network.gateways().fail();
    }

    @Override
    void undo(SurvivalNetwork network) {
      network.gateways().start();
    }
  };

  /** Runs before the connections open. */
  void prepare(SurvivalNetwork network) {}

  void happen(SurvivalNetwork network) {}

  /** Makes the network ready for the next event. */
  void undo(SurvivalNetwork network) {}
}
