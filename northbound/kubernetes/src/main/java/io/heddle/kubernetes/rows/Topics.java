package io.heddle.kubernetes.rows;

import io.heddle.kubernetes.cluster.Claims;
import io.heddle.kubernetes.cluster.ClusterSettings;
import io.heddle.kubernetes.cluster.Inventory;
import io.heddle.kubernetes.cluster.NodeRows;
import io.heddle.kubernetes.cluster.SharedEntries;
import io.heddle.kubernetes.service.Detours;
import io.heddle.kubernetes.store.DesiredRows;
import io.heddle.kubernetes.tenant.TenantLeases;
import io.heddle.kubernetes.tenant.Tenants;
import io.heddle.kubernetes.vm.GuestDhcp;

/** What the rows of pods and of services both depend on. */
record Topics(
    DesiredRows rows,
    ClusterSettings settings,
    Inventory inventory,
    NodeRows nodes,
    SharedEntries notes,
    Selections selections,
    Tenants tenants,
    TenantLeases tenantLeases,
    Claims claims,
    GuestDhcp dhcp,
    Detours detours) {}
