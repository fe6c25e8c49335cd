{{- /* A kind of ovn-kubernetes. Unknown fields of rules are kept, so that a slip closes the firewall instead of opening it. */ -}}
{{- $present := lookup "apiextensions.k8s.io/v1" "CustomResourceDefinition" "" "egressfirewalls.k8s.ovn.org" }}
{{- $owner := dig "metadata" "annotations" "meta.helm.sh/release-name" "" $present }}
{{- if and (.Values.tenants).definitions (not .Values.secondary) (or (not $present) (eq $owner .Release.Name)) -}}
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: egressfirewalls.k8s.ovn.org
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: k8s.ovn.org
  scope: Namespaced
  names: {kind: EgressFirewall, plural: egressfirewalls}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: State, type: string, jsonPath: .status.status}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            metadata:
              type: object
              properties:
                name: {type: string, pattern: ^default$}
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
            spec:
              type: object
              required: [egress]
              properties:
                egress:
                  type: array
                  items:
                    type: object
                    x-kubernetes-preserve-unknown-fields: true
                    required: [type, to]
                    properties:
                      type: {type: string, enum: [Allow, Deny]}
                      to: {type: object, x-kubernetes-preserve-unknown-fields: true}
{{- end }}
