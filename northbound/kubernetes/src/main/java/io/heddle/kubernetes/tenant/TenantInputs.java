package io.heddle.kubernetes.tenant;

import io.heddle.engine.Input;
import io.heddle.engine.InputEngine;
import io.heddle.engine.PairInput;
import io.heddle.kubernetes.object.AttachmentDefinition;
import io.heddle.kubernetes.object.Namespace;
import io.heddle.kubernetes.object.Node;
import io.heddle.kubernetes.object.ObjectId;
import io.heddle.kubernetes.object.TenantNetwork;
import io.heddle.model.net.Prefix;
import java.util.List;
import java.util.Optional;

/** All that the queries about tenant networks read: Kubernetes' objects, and earlier decisions. */
public final class TenantInputs {
  /**
   * The facts about the whole cluster.
   *
   * @param innerNetworks the networks of services and fixed addresses
   * @param uninstalling whether Heddle is being removed
   */
  public record Cluster(List<Prefix> innerNetworks, boolean uninstalling) {}

  /** The key of the inputs with one value. */
  enum Only {
    KEY
  }

  final InputEngine engine = new InputEngine();

  final Input<String, Namespace> namespaces = engine.input();
  final Input<String, Node> nodes = engine.input();
  final Input<ObjectId, TenantNetwork> networks = engine.input();
  private final Input<Only, Cluster> cluster = engine.input();

  /** Networks with the namespaces that they select. */
  final PairInput<ObjectId, String> selected = engine.pairs();

  /** Networks with the namespaces whose pods are in them. */
  final PairInput<ObjectId, String> used = engine.pairs();

  final Input<ObjectId, AttachmentDefinition> configurations = engine.input();

  /** The names of CNI configurations with their NetworkAttachmentDefinitions. */
  final PairInput<String, ObjectId> definitions = engine.pairs();

  /** The specification that each network's rows have. */
  final Input<ObjectId, TenantNetwork.Spec> realised = engine.input();

  final Input<ObjectId, Tenant> tenants = engine.input();
  final Input<ObjectId, GatewayNodes.Placement> placements = engine.input();

  /** The gateways of the last round; absent while there is no primary network. */
  final Input<Only, List<String>> gateways = engine.input();

  public void setNode(String name, Optional<Node> node) {
    nodes.set(name, node);
  }

  public void setCluster(Cluster facts) {
    cluster.set(Only.KEY, Optional.of(facts));
  }

  Cluster cluster() {
    return cluster.get(Only.KEY).orElseThrow();
  }

  /** Returns a measure of all work so far. */
  public long work() {
    return engine.queriesRun();
  }
}
