{{- /* Kinds of other projects. Unknown fields are kept, so that Heddle can refuse them instead of never seeing them. */ -}}
{{- define "heddle.network" -}}
type: object
x-kubernetes-preserve-unknown-fields: true
required: [topology]
properties:
  topology:
    type: string
    maxLength: 16
    x-kubernetes-validations: [{rule: self == oldSelf, message: running pods cannot follow a change}]
  layer3:
    type: object
    x-kubernetes-preserve-unknown-fields: true
    properties:
      role: {type: string, maxLength: 16}
      mtu: {type: integer}
      subnets:
        type: array
        maxItems: 400
        items:
          type: object
          x-kubernetes-preserve-unknown-fields: true
          required: [cidr]
          properties: {cidr: {type: string, maxLength: 49}, hostSubnet: {type: integer}}
    x-kubernetes-validations:
      - rule: >-
          self == oldSelf || self.role == 'Primary' && oldSelf.role == 'Primary' &&
          self.?mtu == oldSelf.?mtu && size(self.subnets) > size(oldSelf.subnets) &&
          oldSelf.subnets.all(old, self.subnets.indexOf(old) == oldSelf.subnets.indexOf(old)) &&
          self.subnets.all(one, oldSelf.subnets.exists(old, old.cidr.contains(':') == one.cidr.contains(':')))
        message: running pods cannot follow a change; only a primary network can get further subnets of its IP versions, at the end
  {{- range list "layer2" "localnet" }}
  {{ . }}:
    type: object
    x-kubernetes-preserve-unknown-fields: true
    x-kubernetes-validations: [{rule: self == oldSelf, message: running pods cannot follow a change}]
  {{- end }}
{{- end }}
{{- $short := dict "UserDefinedNetwork" "udn" "ClusterUserDefinedNetwork" "cudn" }}
{{- range $kind, $api := dict "UserDefinedNetwork" "k8s.ovn.org/v1" "ClusterUserDefinedNetwork" "k8s.ovn.org/v1" "IPAMClaim" "k8s.cni.cncf.io/v1alpha1" }}
{{- $name := printf "%ss.%s" (lower $kind) (dir $api) }}
{{- $present := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" $name }}
{{- $owner := dig "metadata" "annotations" "meta.helm.sh/release-name" "" $present }}
{{- if and ($.Values.tenants).definitions (or (not $present) (eq $owner $.Release.Name)) }}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: {{ $name }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: {{ dir $api }}
  scope: {{ hasPrefix "Cluster" $kind | ternary "Cluster" "Namespaced" }}
  names: {kind: {{ $kind }}, plural: {{ lower $kind }}s, shortNames: [{{ get $short $kind }}]}
  versions:
    - name: {{ base $api }}
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        {{- if eq $kind "IPAMClaim" }}
        - {name: Addresses, type: string, jsonPath: .status.ips}
        {{- else }}
        - {name: State, type: string, jsonPath: ".status.conditions[0].message"}
        {{- end }}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
            spec:
              {{- if eq $kind "UserDefinedNetwork" }}
              {{- include "heddle.network" . | nindent 14 }}
              {{- else }}
              type: object
              x-kubernetes-preserve-unknown-fields: true
              {{- end }}
              {{- if hasPrefix "Cluster" $kind }}
              required: [namespaceSelector, network]
              properties:
                namespaceSelector:
                  {{- include "heddle.selector" "The namespaces that use the network." | nindent 18 }}
                network:
                  {{- include "heddle.network" . | nindent 18 }}
              {{- end }}
{{- end }}
{{- end }}
