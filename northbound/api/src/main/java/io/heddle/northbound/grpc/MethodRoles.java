package io.heddle.northbound.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.heddle.northbound.access.Role;
import io.heddle.v1.api.AuditGrpc;
import io.heddle.v1.api.ClusterGrpc;
import io.heddle.v1.api.EnrolmentGrpc;
import io.heddle.v1.api.NorthboundGrpc;
import io.heddle.v1.api.OvnMigrationGrpc;
import io.heddle.v1.api.ResourcesGrpc;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The role that each method needs. */
final class MethodRoles {
  /** Health checks need no role. */
  private static final Set<String> NONE =
      names(HealthGrpc.getCheckMethod(), HealthGrpc.getWatchMethod());

  private static final Map<Role, Set<String>> NEEDED =
      Map.of(
          Role.READ,
          names(
              NorthboundGrpc.getGetMethod(),
              NorthboundGrpc.getListMethod(),
              NorthboundGrpc.getWatchMethod(),
              NorthboundGrpc.getPlanMethod(),
              NorthboundGrpc.getGetPlanProgressMethod(),
              NorthboundGrpc.getListHistoryMethod(),
              NorthboundGrpc.getDiffMethod(),
              NorthboundGrpc.getWaitForMethod(),
              NorthboundGrpc.getListProblemsMethod(),
              NorthboundGrpc.getGetStatusMethod(),
              NorthboundGrpc.getListCountersMethod(),
              NorthboundGrpc.getTraceMethod(),
              NorthboundGrpc.getVerifyMethod(),
              NorthboundGrpc.getGetActivityMethod(),
              NorthboundGrpc.getListBgpPathsMethod(),
              NorthboundGrpc.getListConnectionsMethod(),
              ResourcesGrpc.getGetResourceMethod(),
              ResourcesGrpc.getListResourcesMethod(),
              ResourcesGrpc.getPlanResourcesMethod(),
              ResourcesGrpc.getSuggestRulesMethod(),
              ClusterGrpc.getGetMembersMethod(),
              OvnMigrationGrpc.getGetMigrationMethod(),
              ServerReflectionGrpc.getServerReflectionInfoMethod(),
              olderReflection()),
          Role.AGENT,
          Set.of(),
          Role.WRITE,
          names(NorthboundGrpc.getCommitMethod(), ResourcesGrpc.getChangeResourcesMethod()),
          Role.ADMIN,
          names(
              NorthboundGrpc.getCaptureMethod(),
              NorthboundGrpc.getStopCaptureMethod(),
              EnrolmentGrpc.getInviteMethod(),
              EnrolmentGrpc.getRevokeMethod(),
              EnrolmentGrpc.getReplaceAuthorityMethod(),
              EnrolmentGrpc.getGetAuthorityMethod(),
              ClusterGrpc.getRemoveMemberMethod(),
              ClusterGrpc.getBackupMethod(),
              ClusterGrpc.getRestoreMethod(),
              ClusterGrpc.getPlanRestoreMethod(),
              ClusterGrpc.getSetLogLevelMethod(),
              ClusterGrpc.getReadLogMethod(),
              OvnMigrationGrpc.getStartMigrationMethod(),
              OvnMigrationGrpc.getSetHostControllerMethod(),
              OvnMigrationGrpc.getFinishMigrationMethod(),
              OvnMigrationGrpc.getCancelMigrationMethod(),
              OvnMigrationGrpc.getExportDatabaseMethod(),
              AuditGrpc.getListCommitsMethod()));

  private MethodRoles() {}

  private static Set<String> names(MethodDescriptor<?, ?>... methods) {
    return Stream.of(methods)
        .map(MethodDescriptor::getFullMethodName)
        .collect(Collectors.toUnmodifiableSet());
  }

  @SuppressWarnings("deprecation")
  private static MethodDescriptor<?, ?> olderReflection() {
    return io.grpc.reflection.v1alpha.ServerReflectionGrpc.getServerReflectionInfoMethod();
  }

  /** Whether the method is assigned a role, or explicitly needs none. */
  static boolean known(String method) {
    return NONE.contains(method) || NEEDED.values().stream().anyMatch(m -> m.contains(method));
  }

  /**
   * The role that the method needs; empty if it needs none. Methods without an assigned role are
   * for administrators.
   */
  static Optional<Role> needed(String method) {
    if (NONE.contains(method)) {
      return Optional.empty();
    }
    return Optional.of(
        Stream.of(Role.values())
            .filter(role -> NEEDED.get(role).contains(method))
            .findFirst()
            .orElse(Role.ADMIN));
  }
}
