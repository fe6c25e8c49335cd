package io.heddle.northbound.ovsdb.cloud;

import com.google.common.collect.ListMultimap;
import com.google.gson.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** The transactions by which a kind of client builds a network and changes it. */
public interface Shape {
  /** The chassis "c1" to "c3" are connected to the physical network "phys". */
  int GATEWAYS = 3;

  String NEW_PORT = "add a port to a switch and a group";
  String DELETED_PORT = "delete a port";

  /** The transactions that build the network, in order. */
  Stream<List<JsonObject>> network();

  /** The ports of VMs in that network, by the number of their host, from 1. */
  ListMultimap<Integer, String> ports();

  /** The ports that so many repetitions of {@link #NEW_PORT} add, by the number of their host. */
  ListMultimap<Integer, String> newPorts(int repetitions);

  /**
   * The changes by name, in the order in which they can be made. Each takes the number of its
   * repetition, from 0.
   */
  Map<String, IntFunction<List<JsonObject>>> changes();
}
