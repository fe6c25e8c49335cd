{{- /* Not in the folder crds, because Helm does not upgrade the definitions there. */ -}}
{{- define "heddle.selector" -}}
description: {{ . }}
type: object
x-kubernetes-map-type: atomic
properties:
  matchLabels: {type: object, additionalProperties: {type: string}}
  matchExpressions:
    type: array
    items:
      type: object
      required: [key, operator]
      properties:
        key: {type: string}
        operator: {type: string, enum: [In, NotIn, Exists, DoesNotExist]}
        values: {type: array, items: {type: string}}
{{- end }}
{{- range $kind, $plural := dict "AddressPool" "addresspools" "EgressAddress" "egressaddresses" }}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: {{ $plural }}.k8s.heddle.io
  annotations:
    helm.sh/resource-policy: keep # Deleting a definition deletes its objects.
spec:
  group: k8s.heddle.io
  scope: Cluster
  names: {kind: {{ $kind }}, plural: {{ $plural }}}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Addresses, type: string, jsonPath: .spec.addresses}
        - {name: Announce, type: string, jsonPath: .spec.announce}
        {{- if eq $kind "AddressPool" }}
        - {name: Free-IPv4, type: integer, jsonPath: .status.availableIPv4}
        - {name: Free-IPv6, type: integer, jsonPath: .status.availableIPv6}
        {{- else }}
        - {name: Holders, type: string, jsonPath: .status.holders}
        {{- end }}
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
            spec:
              type: object
              {{- if eq $kind "AddressPool" }}
              description: Addresses for services of the type LoadBalancer.
              required: [addresses]
              properties:
                addresses:
                  description: Networks, ranges FIRST-LAST or single addresses, of IPv4 and IPv6.
                  type: array
                  minItems: 1
                  items: {type: string}
                autoAssign:
                  description: Whether services get an address without naming it or the pool.
                  type: boolean
                  default: true
                avoidBuggyIPs:
                  description: Leaves out IPv4 addresses that end in .0 or .255.
                  type: boolean
                serviceSelector:
                  {{- include "heddle.selector" "The services that may use the pool; by default all." | nindent 18 }}
              {{- else }}
              description: The source address of some pods' connections to the outside.
              required: [addresses, namespaceSelector]
              properties:
                addresses:
                  description: Addresses of one IP version, or equally many of both. The pods are divided among them.
                  type: array
                  minItems: 1
                  maxItems: 32
                  items: {type: string, maxLength: 64}
                  x-kubernetes-validations:
                    - rule: "2 * self.filter(a, a.contains(':')).size() in [0, self.size(), 2 * self.size()]"
                      message: name addresses of one IP version, or equally many of both
                destinations:
                  description: The networks that see the addresses; by default all.
                  type: array
                  items: {type: string}
                podSelector:
                  {{- include "heddle.selector" "The pods in the selected namespaces; by default all." | nindent 18 }}
              {{- end }}
                namespaceSelector:
                  {{- include "heddle.selector" "The namespaces that use the addresses. An empty selector means all." | nindent 18 }}
                nodeSelector:
                  {{- include "heddle.selector" "The nodes that may hold the addresses; by default all." | nindent 18 }}
                announce:
                  description: Layer2 means ARP and neighbour discovery.
                  type: string
                  enum: [Layer2, BGP]
                  default: Layer2
{{- end }}
