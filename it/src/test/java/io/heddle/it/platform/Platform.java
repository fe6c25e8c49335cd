package io.heddle.it.platform;

import java.util.function.Consumer;

/** The platforms whose rows a {@link Cloud} can have. */
public enum Platform {
  NEUTRON(sketch -> new NeutronShape(sketch).draw()),
  INCUS(sketch -> new IncusShape(sketch).draw()),
  CLOUDSTACK(sketch -> new CloudStackShape(sketch).draw()),
  OVN_KUBERNETES(sketch -> new KubernetesShape(sketch).draw());

  @SuppressWarnings("ImmutableEnumChecker") // The lambdas have no state.
  private final Consumer<Sketch> shape;

  Platform(Consumer<Sketch> shape) {
    this.shape = shape;
  }

  void draw(Sketch sketch) {
    shape.accept(sketch);
  }
}
