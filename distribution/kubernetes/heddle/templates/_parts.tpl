{{/* The name and labels of an object. Takes (list $ COMPONENT). */}}
{{- define "heddle.metadata" -}}
name: heddle-{{ index . 1 }}
namespace: {{ (index . 0).Values.namespace }}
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
tolerations:
  - operator: Exists
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "heddle.nodeVariables" -}}
- name: NODE
  valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
- name: ADDRESS
  valueFrom: {fieldRef: {fieldPath: status.hostIP}}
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
{{- end }}
{{- end }}
