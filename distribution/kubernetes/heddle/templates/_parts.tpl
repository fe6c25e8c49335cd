{{/* "true" if this release has created a namespace, which an upgrade must keep. Takes (list $ NAMESPACE). */}}
{{- define "heddle.owns" -}}
{{- $owner := lookup "v1" "Namespace" "" (index . 1) | dig "metadata" "annotations" "meta.helm.sh/release-name" "" -}}
{{- if eq $owner (index . 0).Release.Name }}true{{ end -}}
{{- end }}

{{/* The namespace of all objects. Privileged pods do not belong into "default". */}}
{{- define "heddle.namespace" -}}
{{- if .Values.namespace }}{{ .Values.namespace }}
{{- else if or (eq .Release.Namespace "default") (include "heddle.owns" (list $ "heddle-system")) }}heddle-system
{{- else }}{{ .Release.Namespace }}
{{- end }}
{{- end }}

{{/* The name and labels of an object. Takes (list $ COMPONENT). */}}
{{- define "heddle.metadata" -}}
name: heddle-{{ index . 1 }}
namespace: {{ include "heddle.namespace" (index . 0) }}
labels:
  {{- include "heddle.labels" (index . 1) | nindent 2 }}
{{- end }}

{{/* Takes the component. */}}
{{- define "heddle.labels" -}}
app.kubernetes.io/name: heddle
app.kubernetes.io/component: {{ . }}
{{- end }}

{{- define "heddle.image" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- end }}

{{/* A pod that runs before its node has a network. */}}
{{- define "heddle.pod" -}}
hostNetwork: true
dnsPolicy: Default
enableServiceLinks: false
priorityClassName: system-node-critical
# SELinux keeps other types from the node's folders.
securityContext:
  seLinuxOptions: {type: spc_t}
tolerations:
  - operator: Exists
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The nodes that can run the image. Takes (list $ LABEL…), and requires these labels with any value. */}}
{{- define "heddle.affinity" -}}
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms:
        - matchExpressions:
            - {key: kubernetes.io/os, operator: In, values: [linux]}
            {{- with (first .).Values.image.architectures }}
            - {key: kubernetes.io/arch, operator: In, values: {{ toJson . }}}
            {{- end }}
            {{- range rest . }}
            - {key: {{ . }}, operator: Exists}
            {{- end }}
{{- end }}

{{- define "heddle.nodeVariables" -}}
- name: NODE
  valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
- name: ADDRESS
  valueFrom: {fieldRef: {fieldPath: status.hostIP}}
{{- end }}

{{/* Takes a quantity of memory, such as 1.5Gi, 800M or 8e8. */}}
{{- define "heddle.bytes" -}}
{{- $units := dict "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- $unit := regexFind "[kKMGT]i?$" (toString .) -}}
{{- mulf (toString . | trimSuffix $unit) (get $units $unit | default 1) -}}
{{- end }}

{{/* Takes a container's resources. Kubernetes would refuse the default request of memory beside a lower limit. */}}
{{- define "heddle.resources" -}}
{{- $all := deepCopy (. | default dict) -}}
{{- $limit := include "heddle.bytes" (($all.limits).memory | default 0) | float64 -}}
{{- $request := include "heddle.bytes" (($all.requests).memory | default 0) | float64 -}}
{{- if and $limit (lt $limit $request) }}{{ $_ := set $all.requests "memory" $all.limits.memory }}{{ end -}}
{{- toYaml $all -}}
{{- end }}

{{/* Takes the list of capabilities. With any, the user is root. */}}
{{- define "heddle.restricted" -}}
securityContext:
  {{- if . }}
  runAsUser: 0
  {{- end }}
  allowPrivilegeEscalation: false
  capabilities:
    drop: [ALL]
    {{- with . }}
    add: [{{ join ", " . }}]
    {{- end }}
{{- end }}

{{/* The init container, the only one that sees the kubelet's files. Takes (list $ FOLDER OWNER). */}}
{{- define "heddle.prepare" -}}
{{- $ := index . 0 -}}
- name: prepare
  {{- include "heddle.image" $ | nindent 2 }}
  command: [/opt/heddle/bin/heddle-bootstrap, prepare]
  args:
    - --folder={{ index . 1 }}
    {{- with index . 2 }}
    - --owner={{ . }}
    {{- end }}
    {{- with $.Values.apiServer }}
    - --server={{ . }}
    {{- end }}
  {{- include "heddle.restricted" (list "CHOWN" "DAC_OVERRIDE") | nindent 2 }}
  volumeMounts:
    - {name: state, mountPath: {{ index . 1 }}}
    {{- if not $.Values.apiServer }}
    - {name: etc-kubernetes, mountPath: /host/etc/kubernetes, readOnly: true}
    - {name: kubelet, mountPath: /host/var/lib/kubelet, readOnly: true}
    - {name: rancher, mountPath: /host/var/lib/rancher, readOnly: true}
    {{- end }}
{{- end }}

{{/* The volumes of heddle.prepare. Takes (list $ COMPONENT). */}}
{{- define "heddle.stateVolumes" -}}
{{- $ := index . 0 -}}
- name: state
  hostPath: {path: {{ $.Values.dataFolder }}/{{ index . 1 }}, type: DirectoryOrCreate}
{{- if not $.Values.apiServer }}
- name: etc-kubernetes
  hostPath: {path: /etc/kubernetes, type: DirectoryOrCreate}
- name: kubelet
  hostPath: {path: /var/lib/kubelet, type: DirectoryOrCreate}
- name: rancher
  hostPath: {path: /var/lib/rancher, type: DirectoryOrCreate}
{{- end }}
{{- end }}

{{- /*
Stops an installation that relies on traffic that Heddle always blocks. The chart of 0.5.0 may have set the variable itself.
*/}}
{{- define "heddle.checkStrict" -}}
{{- $strict := kindIs "invalid" .Values.strict | ternary "" .Values.strict | toString }}
{{- $running := lookup "apps/v1" "DaemonSet" (include "heddle.namespace" .) "heddle-controller" }}
{{- range dig "spec" "template" "spec" "containers" list $running }}
{{- range .env }}
{{- if eq .name "HEDDLE_KUBERNETES_STRICT" }}{{ $strict = $strict | default .value | toString }}{{ end }}
{{- end }}
{{- end }}
{{- if eq $strict "false" }}
{{- fail "strict is false, but Heddle always closes tenants' pods to their node and enforces EgressFirewalls; check your workloads as upgrading.md describes, and set strict=true" }}
{{- end }}
{{- end }}
