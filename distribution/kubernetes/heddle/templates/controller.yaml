{{- include "heddle.checkStrict" . -}}
# A DaemonSet, because a controller stays on the node that has its data. If there are more pods than --count, the
# others stand by.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  {{- include "heddle.metadata" (list $ "controller") | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "heddle.labels" "controller" | nindent 6 }}
  minReadySeconds: 10
  template:
    metadata:
      labels:
        {{- include "heddle.labels" "controller" | nindent 8 }}
      annotations:
        kubectl.kubernetes.io/default-container: heddle
    spec:
      {{- include "heddle.pod" . | nindent 6 }}
      serviceAccountName: heddle-controller
      {{- with .Values.controller.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- include "heddle.affinity" (list $) | nindent 6 }}
      {{- else }}
      {{- include "heddle.affinity" (list $ "node-role.kubernetes.io/control-plane") | nindent 6 }}
      {{- end }}
      initContainers:
        {{- include "heddle.prepare" (list $ "/var/lib/heddle" "heddle") | nindent 8 }}
      containers:
        - name: bootstrap
          {{- include "heddle.image" . | nindent 10 }}
          command: [/opt/heddle/bin/heddle-bootstrap, controller]
          args:
            - --folder=/var/lib/heddle
            - --node=$(NODE)
            - --address=$(ADDRESS)
            - --count={{ .Values.controller.count }}
            - --ovsdb-port={{ .Values.ports.ovsdb }}
            - --cluster-port={{ .Values.ports.cluster }}
            - --tls={{ .Values.tls.enabled }}
            - --lifetime={{ .Values.tls.lifetime }}
          env:
            {{- include "heddle.nodeVariables" . | nindent 12 }}
          {{- include "heddle.restricted" list | nindent 10 }}
          resources:
            requests: {cpu: 10m, memory: 15Mi}
          volumeMounts:
            - {name: state, mountPath: /var/lib/heddle}
        - name: heddle
          {{- include "heddle.image" . | nindent 10 }}
          command: [/opt/heddle/bin/heddle-bootstrap, run, --folder=/var/lib/heddle, --ready-file=/tmp/ready]
          args: [/opt/heddle/bin/heddle, run]
          env:
            - {name: HEDDLE_DATA, value: /var/lib/heddle/data}
            # For heddlectl in this container.
            - {name: HEDDLE_CA, value: /var/lib/heddle/authority.pem}
            - {name: HEDDLE_CERTIFICATE, value: /var/lib/heddle/certificate.pem}
            - {name: HEDDLE_KEY, value: /var/lib/heddle/key.pem}
            {{- with .Values.controller.heap }}
            - {name: HEDDLE_HEAP, value: {{ quote . }}}
            {{- end }}
            - {name: HEDDLE_OPENFLOW_PORT, value: {{ quote .Values.ports.openflow }}}
            - {name: HEDDLE_KUBERNETES_ENABLED, value: "true"}
            - {name: HEDDLE_KUBERNETES_SERVICE_NETWORKS, value: {{ join "," .Values.serviceNetworks | quote }}}
            - {name: HEDDLE_KUBERNETES_POD_NETWORKS, value: {{ join "," .Values.podNetworks | quote }}}
            - {name: HEDDLE_KUBERNETES_DNS_SERVERS, value: {{ join "," .Values.dnsServers | quote }}}
            - {name: HEDDLE_KUBERNETES_TENANT_LINKS, value: {{ join "," (.Values.tenants).links | quote }}}
            - {name: HEDDLE_KUBERNETES_SECONDARY, value: {{ .Values.secondary | default false | quote }}}
            - {name: HEDDLE_KUBERNETES_DNS_DOMAIN, value: {{ .Values.dnsDomain | default "cluster.local" | quote }}}
            {{- range $name, $value := .Values.controller.env }}
            - {name: {{ $name }}, value: {{ quote $value }}}
            {{- end }}
          # No liveness probe: Heddle exits when it cannot start or runs out of memory.
          readinessProbe:
            exec: {command: [test, -e, /tmp/ready]}
            periodSeconds: 5
            timeoutSeconds: 5
          {{- include "heddle.restricted" list | nindent 10 }}
          resources:
            {{- include "heddle.resources" .Values.controller.resources | nindent 12 }}
          volumeMounts:
            - {name: state, mountPath: /var/lib/heddle}
      volumes:
        {{- include "heddle.stateVolumes" (list $ "controller") | nindent 8 }}
