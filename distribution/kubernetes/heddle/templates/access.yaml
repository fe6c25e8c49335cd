{{- $namespace := include "heddle.namespace" . -}}
{{- if or (ne $namespace .Release.Namespace) (include "heddle.owns" (list $ $namespace)) -}}
apiVersion: v1
kind: Namespace
metadata:
  name: {{ $namespace }}
  labels:
    pod-security.kubernetes.io/enforce: privileged
{{- end }}
---
# The first controller creates the certificate authority in here.
apiVersion: v1
kind: Secret
metadata:
  {{- include "heddle.metadata" (list $ "authority") | nindent 2 }}
---
# The controllers write their addresses and the authority's certificate in here.
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "heddle.metadata" (list $ "controllers") | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: heddle-controller
rules:
  - apiGroups: [""]
    resources: [namespaces, nodes, pods, services]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [list, watch]
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    verbs: [list, watch]
  - apiGroups: [k8s.cni.cncf.io]
    resources: [network-attachment-definitions]
    verbs: [list, watch, create, patch, delete]
  - apiGroups: [k8s.cni.cncf.io]
    resources: [ipamclaims, multi-networkpolicies]
    verbs: [list, watch]
  - apiGroups: [k8s.cni.cncf.io]
    resources: [ipamclaims/status]
    verbs: [patch]
  - apiGroups: [k8s.ovn.org]
    resources: [userdefinednetworks, clusteruserdefinednetworks]
    verbs: [list, watch, patch]
  - apiGroups: [k8s.ovn.org]
    resources: [egressfirewalls, egressips, egressservices, egressqoses, networkqoses, adminpolicybasedexternalroutes,
      routeadvertisements, clusternetworkconnects, vteps, uplinks]
    verbs: [list, watch]
  - apiGroups: [k8s.ovn.org]
    resources: [userdefinednetworks/status, clusteruserdefinednetworks/status, egressfirewalls/status]
    verbs: [patch]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies, servicecidrs]
    verbs: [list, watch]
  - apiGroups: [policy.networking.k8s.io]
    resources: [clusternetworkpolicies, adminnetworkpolicies, baselineadminnetworkpolicies]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create]
  - apiGroups: [k8s.heddle.io]
    resources: [addresspools, egressaddresses]
    verbs: [list, watch]
  - apiGroups: [""]
    resources: [services/status, pods/status, nodes/status{{ if .Values.podNetworks }}, nodes{{ end }}]
    verbs: [patch]
  - apiGroups: [k8s.heddle.io]
    resources: [addresspools/status, egressaddresses/status]
    verbs: [patch]
  - apiGroups: [certificates.k8s.io]
    resources: [certificatesigningrequests]
    verbs: [watch]
  - apiGroups: [certificates.k8s.io]
    resources: [certificatesigningrequests/approval, certificatesigningrequests/status]
    verbs: [patch]
  - apiGroups: [certificates.k8s.io]
    resources: [signers]
    resourceNames: [k8s.heddle.io/node]
    verbs: [approve, sign]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "heddle.metadata" (list $ "controller") | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [heddle-authority]
    verbs: [get, patch]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [heddle-controllers]
    verbs: [get, patch]
  - apiGroups: [""]
    resources: [pods]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: heddle-node
rules:
  - apiGroups: [certificates.k8s.io]
    resources: [certificatesigningrequests]
    verbs: [create, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "heddle.metadata" (list $ "node") | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [heddle-controllers]
    verbs: [watch]
{{- range $component := list "controller" "node" }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "heddle.metadata" (list $ $component) | nindent 2 }}
{{- range $kind := list "ClusterRole" "Role" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: heddle-{{ $component }}
  {{- if eq $kind "Role" }}
  namespace: {{ include "heddle.namespace" $ }}
  {{- end }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: heddle-{{ $component }}}
subjects:
  - {kind: ServiceAccount, name: heddle-{{ $component }}, namespace: {{ include "heddle.namespace" $ }}}
{{- end }}
{{- end }}
