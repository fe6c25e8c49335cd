package io.heddle.kubernetes.object;

/**
 * The fields of a Kubernetes object that rows depend on. Changes to other fields give an equal
 * value, and so cost no work.
 */
public sealed interface ClusterObject
    permits Namespace,
        Node,
        NodeRemoval,
        Pod,
        Service,
        EndpointSlice,
        ServiceCidr,
        Policy,
        MultiPolicy,
        TenantNetwork,
        AddressClaim,
        AddressPool,
        AttachmentDefinition,
        EgressAddress,
        EgressFirewall,
        Unsupported {}
