{{- /* An upgrade with --reuse-values lacks the value. */ -}}
{{- if and (ne (toString .Values.admissionPolicies) "false") (not .Values.secondary) (semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version) -}}
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: heddle-namespaces
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [namespaces, namespaces/status]}
  validations:
    - expression: >-
        !oldObject.metadata.?labels['k8s.ovn.org/primary-user-defined-network'].hasValue()
        || object.metadata.?labels['k8s.ovn.org/primary-user-defined-network'].hasValue()
        || object.metadata.?annotations['k8s.heddle.io/allow-pod-network'].orValue('') == 'true'
      message: >-
        without the label k8s.ovn.org/primary-user-defined-network, new pods would start in the pod network;
        keep it, or first set the annotation k8s.heddle.io/allow-pod-network=true
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: heddle-pods
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [UPDATE], resources: [pods]}
  matchConditions:
    - name: running
      expression: oldObject.?status.?podIP.orValue('') != '' && !oldObject.spec.?hostNetwork.orValue(false)
  validations:
    {{- range list "k8s.heddle.io/switch" "k8s.heddle.io/addresses" "v1.multus-cni.io/default-network" }}
    - expression: >-
        object.metadata.?annotations['{{ . }}'].orValue('')
        == oldObject.metadata.?annotations['{{ . }}'].orValue('')
      message: a running pod cannot follow a change of {{ . }}; create the pod again
    {{- end }}
{{- range list "namespaces" "pods" }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: heddle-{{ . }}
spec:
  policyName: heddle-{{ . }}
  validationActions: [Deny]
{{- end }}
{{- end }}
