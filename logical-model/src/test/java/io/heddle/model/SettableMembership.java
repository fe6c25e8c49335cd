package io.heddle.model;

import io.heddle.model.cluster.Membership;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** A membership whose view tests set, without other members. */
public final class SettableMembership implements Membership {
  private final List<Consumer<View>> listeners = new CopyOnWriteArrayList<>();
  private volatile View view;
  private volatile boolean othersMayRun;

  public SettableMembership(View view) {
    this.view = view;
  }

  /** Sets the view and calls the listeners one after the other. */
  public void set(View now) {
    view = now;
    listeners.forEach(listener -> listener.accept(now));
  }

  /** Sets whether members that are not live have only fallen silent. */
  public void setMayRun(boolean may) {
    othersMayRun = may;
  }

  @Override
  public boolean mayRun(String member) {
    return othersMayRun;
  }

  @Override
  public UUID cluster() {
    return new UUID(3, 4);
  }

  @Override
  public View view() {
    return view;
  }

  @Override
  public Subscription subscribe(Consumer<View> listener) {
    var from = view;
    listeners.add(listener);
    return new Subscription() {
      @Override
      public View from() {
        return from;
      }

      @Override
      public void close() {
        listeners.remove(listener);
      }
    };
  }
}
