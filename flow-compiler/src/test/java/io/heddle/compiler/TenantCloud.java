package io.heddle.compiler;

import com.google.common.collect.Multiset;
import com.google.common.collect.TreeMultiset;
import io.heddle.engine.Query;
import io.heddle.framework.plan.EmissionQuery;
import io.heddle.model.store.Edit;
import io.heddle.v1.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/** The cloud of {@code CloudBench} in a compiler without sockets, built phase by phase. */
public final class TenantCloud {
  /** VMs of each tenant. */
  public static final int VMS = 10;

  private final TestNetwork world = new TestNetwork();
  private final Random random = new Random(1);
  private int tenants;
  private int boundTenants;
  private int gateways;
  private int hosts;

  /** Creates the provider network, without tenants and hosts. */
  public TenantCloud() {
    commit(Tenants.shared());
  }

  /** A complete cloud with all its gateways, in which all VMs run. */
  public static TenantCloud of(int hosts, int tenants) {
    var cloud = new TenantCloud();
    return cloud.addGateways(Tenants.GATEWAYS).addHosts(hosts).addTenants(tenants).startVms();
  }

  public TestNetwork world() {
    return world;
  }

  /** Adds tenants whose VMs are on no host yet. */
  public TenantCloud addTenants(int count) {
    var rows = new ArrayList<Operation>();
    for (int i = 0; i < count; i++) {
      rows.addAll(Tenants.unbound(tenants++, false, VMS));
    }
    return commit(rows);
  }

  /** Lets the next of gw0, gw1… join, and then report its uplink. */
  public TenantCloud addGateways(int count) {
    for (int i = 0; i < count; i++, gateways++) {
      commit(TestNetwork.chassis("gw" + gateways, gateways, "geneve"));
      commit(List.of(Tenants.connect("gw" + gateways)));
    }
    return this;
  }

  /** Lets the next of hv0, hv1… join without ports. */
  public TenantCloud addHosts(int count) {
    var rows = new ArrayList<Operation>();
    for (int i = 0; i < count; i++, hosts++) {
      rows.addAll(TestNetwork.chassis("hv" + hosts, Tenants.GATEWAYS + hosts, "geneve"));
    }
    return commit(rows);
  }

  /** Binds each VM that has no host to a random one; the same in every run. */
  public TenantCloud startVms() {
    var rows = new ArrayList<Operation>();
    for (int port = boundTenants * VMS; port < tenants * VMS; port++) {
      var name = "p" + port / VMS + "-" + port % VMS;
      rows.add(TestNetwork.bind(name, "hv" + random.nextInt(hosts), port + 1));
    }
    boundTenants = tenants;
    return commit(rows);
  }

  /** The queries that some work runs, by the name of their type, rule or relation. */
  public Multiset<String> queries(Runnable work) {
    var runs = TreeMultiset.<String>create();
    world.network().observe(query -> runs.add(name(query)));
    work.run();
    world.network().observe(query -> {});
    return runs;
  }

  private static String name(Query<?> query) {
    if (query instanceof EmissionQuery<?> rule) {
      return rule.feature() + "/" + rule.number();
    }
    var type = query.getClass().getName().replaceFirst(".*\\.", "");
    return type.equals("Relation$Contributed") ? query.toString().split("[=,]", 3)[1] : type;
  }

  private TenantCloud commit(List<Operation> rows) {
    world.commit(Edit.observation(rows));
    return this;
  }
}
