{{- if .Values.openvswitch.enabled -}}
# Runs Open vSwitch on the nodes that have none, and does nothing on the others.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  {{- include "heddle.metadata" (list $ "openvswitch") | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "heddle.labels" "openvswitch" | nindent 6 }}
  # The new pod starts beside the old one, and takes over its flows.
  updateStrategy:
    {{- if eq (toString .Values.openvswitch.updateStrategy) "OnDelete" }}
    type: OnDelete
    {{- end }}
    rollingUpdate: {maxSurge: 10%, maxUnavailable: 0}
  template:
    metadata:
      labels:
        {{- include "heddle.labels" "openvswitch" | nindent 8 }}
    spec:
      {{- include "heddle.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      {{- include "heddle.affinity" (list $) | nindent 6 }}
      containers:
        - name: openvswitch
          {{- include "heddle.image" . | nindent 10 }}
          command: [/opt/heddle/bin/heddle-openvswitch, /var/lib/openvswitch]
          readinessProbe:
            exec: {command: [test, -e, /tmp/ready]}
            periodSeconds: 5
            timeoutSeconds: 5
          securityContext: {runAsUser: 0, privileged: true}
          resources:
            {{- toYaml .Values.openvswitch.resources | nindent 12 }}
          volumeMounts:
            - {name: database, mountPath: /var/lib/openvswitch}
            - {name: sockets, mountPath: /run/openvswitch}
            - {name: certificates, mountPath: {{ .Values.dataFolder }}/node, readOnly: true}
      volumes:
        - name: database
          hostPath: {path: {{ .Values.dataFolder }}/openvswitch, type: DirectoryOrCreate}
        - name: sockets
          hostPath: {path: /run/openvswitch, type: DirectoryOrCreate}
        - name: certificates
          hostPath: {path: {{ .Values.dataFolder }}/node, type: DirectoryOrCreate}
{{- end }}
