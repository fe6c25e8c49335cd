{{- /* The same path in the pods and on the node, because either may run Open vSwitch. */ -}}
{{- $folder := printf "%s/node" .Values.dataFolder -}}
{{- if and .Values.encryption .Values.directBridge -}}
{{- fail "encryption excludes directBridge, which sends the packets of pods in clear text" -}}
{{- else if and .Values.secondary (or .Values.encryption .Values.directBridge) -}}
{{- fail "encryption and directBridge need the pod network, and so exclude secondary" -}}
{{- else if and .Values.encryption (not .Values.tls.enabled) -}}
{{- fail "encryption needs tls.enabled, which protects the exchange of keys" -}}
{{- end -}}
apiVersion: apps/v1
kind: DaemonSet
metadata:
  {{- include "heddle.metadata" (list $ "node") | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "heddle.labels" "node" | nindent 6 }}
  updateStrategy:
    rollingUpdate: {maxUnavailable: 25%}
  template:
    metadata:
      labels:
        {{- include "heddle.labels" "node" | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: node
    spec:
      {{- include "heddle.pod" . | nindent 6 }}
      serviceAccountName: heddle-node
      {{- include "heddle.affinity" (list $) | nindent 6 }}
      initContainers:
        {{- include "heddle.prepare" (list $ $folder "") | nindent 8 }}
      containers:
        - name: bootstrap
          {{- include "heddle.image" . | nindent 10 }}
          command: [/opt/heddle/bin/heddle-bootstrap, node]
          args:
            - --folder={{ $folder }}
            - --node=$(NODE)
          env:
            {{- include "heddle.nodeVariables" . | nindent 12 }}
          {{- include "heddle.restricted" (list "CHOWN" "DAC_OVERRIDE" "FOWNER") | nindent 10 }}
          resources:
            requests: {cpu: 10m, memory: 15Mi}
          volumeMounts:
            - {name: state, mountPath: {{ $folder }}}
            - {name: sockets, mountPath: /run/openvswitch, readOnly: true}
        - name: node
          {{- include "heddle.image" . | nindent 10 }}
          command: [/opt/heddle/bin/heddle-node]
          args:
            - --node=$(NODE)
            - --tunnel-address=$(ADDRESS)
            - --encapsulation={{ .Values.encapsulation }}
            - --controllers-file={{ $folder }}/controllers
            {{- if .Values.tls.enabled }}
            - --tls={{ $folder }}
            {{- end }}
            {{- with .Values.directBridge }}
            - --direct-bridge={{ . }}
            {{- end }}
            {{- if .Values.encryption }}
            - --encrypt
            - --addresses=$(ADDRESSES)
            {{- with .Values.ports.wireguard }}
            - --wireguard-port={{ . }}
            {{- end }}
            {{- else }}
            - --addresses=$(ADDRESS)
            {{- end }}
            {{- range .Values.noMasquerade }}
            - --no-masquerade={{ . }}
            {{- end }}
            {{- if .Values.secondary }}
            - --secondary
            {{- end }}
            - --health-port={{ .Values.node.healthPort }}
            - --cni-bin=/host/cni/bin
            - --cni-conf=/host/cni/conf
          env:
            {{- include "heddle.nodeVariables" . | nindent 12 }}
            {{- if .Values.encryption }}
            - name: ADDRESSES
              valueFrom: {fieldRef: {fieldPath: status.hostIPs}}
            {{- end }}
            - {name: REMOVE, value: {{ quote .Values.node.remove }}}
          readinessProbe:
            exec: {command: [/opt/heddle/bin/heddle-node, ready]}
            periodSeconds: 5
            timeoutSeconds: 5
          securityContext: {runAsUser: 0, privileged: true}
          resources:
            {{- toYaml .Values.node.resources | nindent 12 }}
          volumeMounts:
            - {name: state, mountPath: {{ $folder }}, readOnly: true}
            - {name: sockets, mountPath: /run/openvswitch}
            - {name: cni-bin, mountPath: /host/cni/bin}
            - {name: cni-conf, mountPath: /host/cni/conf}
      volumes:
        {{- include "heddle.stateVolumes" (list $ "node") | nindent 8 }}
        - name: sockets
          hostPath: {path: /run/openvswitch, type: DirectoryOrCreate}
        - name: cni-bin
          hostPath: {path: {{ .Values.node.cniBinFolder }}, type: DirectoryOrCreate}
        - name: cni-conf
          hostPath: {path: {{ .Values.node.cniConfFolder }}, type: DirectoryOrCreate}
