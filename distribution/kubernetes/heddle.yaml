# Heddle as the network of a Kubernetes cluster: see docs/kubernetes-installation.md. Generated from the Helm chart.
---
apiVersion: v1
kind: Namespace
metadata:
  name: heddle-system
  labels:
    pod-security.kubernetes.io/enforce: privileged
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: heddle-controller
  namespace: heddle-system
  labels:
    app.kubernetes.io/name: heddle
    app.kubernetes.io/component: controller
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: heddle-node
  namespace: heddle-system
  labels:
    app.kubernetes.io/name: heddle
    app.kubernetes.io/component: node
---
# The first controller creates the certificate authority in here.
apiVersion: v1
kind: Secret
metadata:
  name: heddle-authority
  namespace: heddle-system
  labels:
    app.kubernetes.io/name: heddle
    app.kubernetes.io/component: authority
---
# The controllers write their addresses and the authority's certificate in here.
apiVersion: v1
kind: ConfigMap
metadata:
  name: heddle-controllers
  namespace: heddle-system
  labels:
    app.kubernetes.io/name: heddle
    app.kubernetes.io/component: controllers
---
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
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: addresspools.k8s.heddle.io
  annotations:
    helm.sh/resource-policy: keep # Deleting a definition deletes its objects.
spec:
  group: k8s.heddle.io
  scope: Cluster
  names: {kind: AddressPool, plural: addresspools}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Addresses, type: string, jsonPath: .spec.addresses}
        - {name: Announce, type: string, jsonPath: .spec.announce}
        - {name: Free-IPv4, type: integer, jsonPath: .status.availableIPv4}
        - {name: Free-IPv6, type: integer, jsonPath: .status.availableIPv6}
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
            spec:
              type: object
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
                  description: The services that may use the pool; by default all.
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
                namespaceSelector:
                  description: The namespaces that use the addresses. An empty selector means all.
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
                nodeSelector:
                  description: The nodes that may hold the addresses; by default all.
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
                announce:
                  description: Layer2 means ARP and neighbour discovery.
                  type: string
                  enum: [Layer2, BGP]
                  default: Layer2
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: egressaddresses.k8s.heddle.io
  annotations:
    helm.sh/resource-policy: keep # Deleting a definition deletes its objects.
spec:
  group: k8s.heddle.io
  scope: Cluster
  names: {kind: EgressAddress, plural: egressaddresses}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - {name: Addresses, type: string, jsonPath: .spec.addresses}
        - {name: Announce, type: string, jsonPath: .spec.announce}
        - {name: Holders, type: string, jsonPath: .status.holders}
      subresources: {status: {}}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
            spec:
              type: object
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
                  description: The pods in the selected namespaces; by default all.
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
                namespaceSelector:
                  description: The namespaces that use the addresses. An empty selector means all.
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
                nodeSelector:
                  description: The nodes that may hold the addresses; by default all.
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
                announce:
                  description: Layer2 means ARP and neighbour discovery.
                  type: string
                  enum: [Layer2, BGP]
                  default: Layer2
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: clusteruserdefinednetworks.k8s.ovn.org
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: k8s.ovn.org
  scope: Cluster
  names: {kind: ClusterUserDefinedNetwork, plural: clusteruserdefinednetworks, shortNames: [cudn]}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: State, type: string, jsonPath: ".status.conditions[0].message"}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
            spec:
              type: object
              x-kubernetes-preserve-unknown-fields: true
              required: [namespaceSelector, network]
              properties:
                namespaceSelector:
                  description: The namespaces that use the network.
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
                network:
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
                    layer2:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-validations: [{rule: self == oldSelf, message: running pods cannot follow a change}]
                    localnet:
                      type: object
                      x-kubernetes-preserve-unknown-fields: true
                      x-kubernetes-validations: [{rule: self == oldSelf, message: running pods cannot follow a change}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: ipamclaims.k8s.cni.cncf.io
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: k8s.cni.cncf.io
  scope: Namespaced
  names: {kind: IPAMClaim, plural: ipamclaims, shortNames: []}
  versions:
    - name: v1alpha1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: Addresses, type: string, jsonPath: .status.ips}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
            spec:
              type: object
              x-kubernetes-preserve-unknown-fields: true
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: userdefinednetworks.k8s.ovn.org
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: k8s.ovn.org
  scope: Namespaced
  names: {kind: UserDefinedNetwork, plural: userdefinednetworks, shortNames: [udn]}
  versions:
    - name: v1
      served: true
      storage: true
      subresources: {status: {}}
      additionalPrinterColumns:
        - {name: State, type: string, jsonPath: ".status.conditions[0].message"}
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            status: {type: object, x-kubernetes-preserve-unknown-fields: true}
            spec:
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
                layer2:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  x-kubernetes-validations: [{rule: self == oldSelf, message: running pods cannot follow a change}]
                localnet:
                  type: object
                  x-kubernetes-preserve-unknown-fields: true
                  x-kubernetes-validations: [{rule: self == oldSelf, message: running pods cannot follow a change}]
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
    resources: [services/status, pods/status, nodes/status]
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
kind: ClusterRole
metadata:
  name: heddle-node
rules:
  - apiGroups: [certificates.k8s.io]
    resources: [certificatesigningrequests]
    verbs: [create, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: heddle-controller
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: heddle-controller}
subjects:
  - {kind: ServiceAccount, name: heddle-controller, namespace: heddle-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: heddle-node
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: heddle-node}
subjects:
  - {kind: ServiceAccount, name: heddle-node, namespace: heddle-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: heddle-controller
  namespace: heddle-system
  labels:
    app.kubernetes.io/name: heddle
    app.kubernetes.io/component: controller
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
kind: Role
metadata:
  name: heddle-node
  namespace: heddle-system
  labels:
    app.kubernetes.io/name: heddle
    app.kubernetes.io/component: node
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [heddle-controllers]
    verbs: [watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: heddle-controller
  namespace: heddle-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: heddle-controller}
subjects:
  - {kind: ServiceAccount, name: heddle-controller, namespace: heddle-system}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: heddle-node
  namespace: heddle-system
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: heddle-node}
subjects:
  - {kind: ServiceAccount, name: heddle-node, namespace: heddle-system}
---
# A DaemonSet, because a controller stays on the node that has its data. If there are more pods than --count, the
# others stand by.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: heddle-controller
  namespace: heddle-system
  labels:
    app.kubernetes.io/name: heddle
    app.kubernetes.io/component: controller
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: heddle
      app.kubernetes.io/component: controller
  minReadySeconds: 10
  template:
    metadata:
      labels:
        app.kubernetes.io/name: heddle
        app.kubernetes.io/component: controller
      annotations:
        kubectl.kubernetes.io/default-container: heddle
    spec:
      hostNetwork: true
      dnsPolicy: Default
      enableServiceLinks: false
      priorityClassName: system-node-critical
      # SELinux keeps other types from the node's folders.
      securityContext:
        seLinuxOptions: {type: spc_t}
      tolerations:
        - operator: Exists
      serviceAccountName: heddle-controller
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - {key: kubernetes.io/os, operator: In, values: [linux]}
                  - {key: node-role.kubernetes.io/control-plane, operator: Exists}
      initContainers:
        - name: prepare
          image: heddle:0.6.0-dev
          imagePullPolicy: IfNotPresent
          command: [/opt/heddle/bin/heddle-bootstrap, prepare]
          args:
            - --folder=/var/lib/heddle
            - --owner=heddle
          securityContext:
            runAsUser: 0
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
              add: [CHOWN, DAC_OVERRIDE]
          volumeMounts:
            - {name: state, mountPath: /var/lib/heddle}
            - {name: etc-kubernetes, mountPath: /host/etc/kubernetes, readOnly: true}
            - {name: kubelet, mountPath: /host/var/lib/kubelet, readOnly: true}
            - {name: rancher, mountPath: /host/var/lib/rancher, readOnly: true}
      containers:
        - name: bootstrap
          image: heddle:0.6.0-dev
          imagePullPolicy: IfNotPresent
          command: [/opt/heddle/bin/heddle-bootstrap, controller]
          args:
            - --folder=/var/lib/heddle
            - --node=$(NODE)
            - --address=$(ADDRESS)
            - --count=1
            - --ovsdb-port=6640
            - --cluster-port=6646
            - --tls=true
            - --lifetime=8760h
          env:
            - name: NODE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: ADDRESS
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          resources:
            requests: {cpu: 10m, memory: 15Mi}
          volumeMounts:
            - {name: state, mountPath: /var/lib/heddle}
        - name: heddle
          image: heddle:0.6.0-dev
          imagePullPolicy: IfNotPresent
          command: [/opt/heddle/bin/heddle-bootstrap, run, --folder=/var/lib/heddle, --ready-file=/tmp/ready]
          args: [/opt/heddle/bin/heddle, run]
          env:
            - {name: HEDDLE_DATA, value: /var/lib/heddle/data}
            # For heddlectl in this container.
            - {name: HEDDLE_CA, value: /var/lib/heddle/authority.pem}
            - {name: HEDDLE_CERTIFICATE, value: /var/lib/heddle/certificate.pem}
            - {name: HEDDLE_KEY, value: /var/lib/heddle/key.pem}
            - {name: HEDDLE_OPENFLOW_PORT, value: "6653"}
            - {name: HEDDLE_KUBERNETES_ENABLED, value: "true"}
            - {name: HEDDLE_KUBERNETES_SERVICE_NETWORKS, value: ""}
            - {name: HEDDLE_KUBERNETES_POD_NETWORKS, value: ""}
            - {name: HEDDLE_KUBERNETES_DNS_SERVERS, value: ""}
            - {name: HEDDLE_KUBERNETES_TENANT_LINKS, value: ""}
            - {name: HEDDLE_KUBERNETES_SECONDARY, value: "false"}
            - {name: HEDDLE_KUBERNETES_DNS_DOMAIN, value: "cluster.local"}
          # No liveness probe: Heddle exits when it cannot start or runs out of memory.
          readinessProbe:
            exec: {command: [test, -e, /tmp/ready]}
            periodSeconds: 5
            timeoutSeconds: 5
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          resources:
            requests:
              cpu: 250m
              memory: 1Gi
          volumeMounts:
            - {name: state, mountPath: /var/lib/heddle}
      volumes:
        - name: state
          hostPath: {path: /var/lib/heddle-kubernetes/controller, type: DirectoryOrCreate}
        - name: etc-kubernetes
          hostPath: {path: /etc/kubernetes, type: DirectoryOrCreate}
        - name: kubelet
          hostPath: {path: /var/lib/kubelet, type: DirectoryOrCreate}
        - name: rancher
          hostPath: {path: /var/lib/rancher, type: DirectoryOrCreate}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: heddle-node
  namespace: heddle-system
  labels:
    app.kubernetes.io/name: heddle
    app.kubernetes.io/component: node
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: heddle
      app.kubernetes.io/component: node
  updateStrategy:
    rollingUpdate: {maxUnavailable: 25%}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: heddle
        app.kubernetes.io/component: node
      annotations:
        kubectl.kubernetes.io/default-container: node
    spec:
      hostNetwork: true
      dnsPolicy: Default
      enableServiceLinks: false
      priorityClassName: system-node-critical
      # SELinux keeps other types from the node's folders.
      securityContext:
        seLinuxOptions: {type: spc_t}
      tolerations:
        - operator: Exists
      serviceAccountName: heddle-node
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - {key: kubernetes.io/os, operator: In, values: [linux]}
      initContainers:
        - name: prepare
          image: heddle:0.6.0-dev
          imagePullPolicy: IfNotPresent
          command: [/opt/heddle/bin/heddle-bootstrap, prepare]
          args:
            - --folder=/var/lib/heddle-kubernetes/node
          securityContext:
            runAsUser: 0
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
              add: [CHOWN, DAC_OVERRIDE]
          volumeMounts:
            - {name: state, mountPath: /var/lib/heddle-kubernetes/node}
            - {name: etc-kubernetes, mountPath: /host/etc/kubernetes, readOnly: true}
            - {name: kubelet, mountPath: /host/var/lib/kubelet, readOnly: true}
            - {name: rancher, mountPath: /host/var/lib/rancher, readOnly: true}
      containers:
        - name: bootstrap
          image: heddle:0.6.0-dev
          imagePullPolicy: IfNotPresent
          command: [/opt/heddle/bin/heddle-bootstrap, node]
          args:
            - --folder=/var/lib/heddle-kubernetes/node
            - --node=$(NODE)
          env:
            - name: NODE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: ADDRESS
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
          securityContext:
            runAsUser: 0
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
              add: [CHOWN, DAC_OVERRIDE, FOWNER]
          resources:
            requests: {cpu: 10m, memory: 15Mi}
          volumeMounts:
            - {name: state, mountPath: /var/lib/heddle-kubernetes/node}
            - {name: sockets, mountPath: /run/openvswitch, readOnly: true}
        - name: node
          image: heddle:0.6.0-dev
          imagePullPolicy: IfNotPresent
          command: [/opt/heddle/bin/heddle-node]
          args:
            - --node=$(NODE)
            - --tunnel-address=$(ADDRESS)
            - --encapsulation=geneve
            - --controllers-file=/var/lib/heddle-kubernetes/node/controllers
            - --tls=/var/lib/heddle-kubernetes/node
            - --addresses=$(ADDRESS)
            - --health-port=10256
            - --cni-bin=/host/cni/bin
            - --cni-conf=/host/cni/conf
          env:
            - name: NODE
              valueFrom: {fieldRef: {fieldPath: spec.nodeName}}
            - name: ADDRESS
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
            - {name: REMOVE, value: "false"}
          readinessProbe:
            exec: {command: [/opt/heddle/bin/heddle-node, ready]}
            periodSeconds: 5
            timeoutSeconds: 5
          securityContext: {runAsUser: 0, privileged: true}
          resources:
            requests:
              cpu: 50m
              memory: 30Mi
          volumeMounts:
            - {name: state, mountPath: /var/lib/heddle-kubernetes/node, readOnly: true}
            - {name: sockets, mountPath: /run/openvswitch}
            - {name: cni-bin, mountPath: /host/cni/bin}
            - {name: cni-conf, mountPath: /host/cni/conf}
      volumes:
        - name: state
          hostPath: {path: /var/lib/heddle-kubernetes/node, type: DirectoryOrCreate}
        - name: etc-kubernetes
          hostPath: {path: /etc/kubernetes, type: DirectoryOrCreate}
        - name: kubelet
          hostPath: {path: /var/lib/kubelet, type: DirectoryOrCreate}
        - name: rancher
          hostPath: {path: /var/lib/rancher, type: DirectoryOrCreate}
        - name: sockets
          hostPath: {path: /run/openvswitch, type: DirectoryOrCreate}
        - name: cni-bin
          hostPath: {path: /opt/cni/bin, type: DirectoryOrCreate}
        - name: cni-conf
          hostPath: {path: /etc/cni/net.d, type: DirectoryOrCreate}
---
# Runs Open vSwitch on the nodes that have none, and does nothing on the others.
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: heddle-openvswitch
  namespace: heddle-system
  labels:
    app.kubernetes.io/name: heddle
    app.kubernetes.io/component: openvswitch
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: heddle
      app.kubernetes.io/component: openvswitch
  # The new pod starts beside the old one, and takes over its flows.
  updateStrategy:
    rollingUpdate: {maxSurge: 10%, maxUnavailable: 0}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: heddle
        app.kubernetes.io/component: openvswitch
    spec:
      hostNetwork: true
      dnsPolicy: Default
      enableServiceLinks: false
      priorityClassName: system-node-critical
      # SELinux keeps other types from the node's folders.
      securityContext:
        seLinuxOptions: {type: spc_t}
      tolerations:
        - operator: Exists
      automountServiceAccountToken: false
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - {key: kubernetes.io/os, operator: In, values: [linux]}
      containers:
        - name: openvswitch
          image: heddle:0.6.0-dev
          imagePullPolicy: IfNotPresent
          command: [/opt/heddle/bin/heddle-openvswitch, /var/lib/openvswitch]
          readinessProbe:
            exec: {command: [test, -e, /tmp/ready]}
            periodSeconds: 5
            timeoutSeconds: 5
          securityContext: {runAsUser: 0, privileged: true}
          resources:
            requests:
              cpu: 200m
              memory: 100Mi
          volumeMounts:
            - {name: database, mountPath: /var/lib/openvswitch}
            - {name: sockets, mountPath: /run/openvswitch}
            - {name: certificates, mountPath: /var/lib/heddle-kubernetes/node, readOnly: true}
      volumes:
        - name: database
          hostPath: {path: /var/lib/heddle-kubernetes/openvswitch, type: DirectoryOrCreate}
        - name: sockets
          hostPath: {path: /run/openvswitch, type: DirectoryOrCreate}
        - name: certificates
          hostPath: {path: /var/lib/heddle-kubernetes/node, type: DirectoryOrCreate}
---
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
    - expression: >-
        object.metadata.?annotations['k8s.heddle.io/switch'].orValue('')
        == oldObject.metadata.?annotations['k8s.heddle.io/switch'].orValue('')
      message: a running pod cannot follow a change of k8s.heddle.io/switch; create the pod again
    - expression: >-
        object.metadata.?annotations['k8s.heddle.io/addresses'].orValue('')
        == oldObject.metadata.?annotations['k8s.heddle.io/addresses'].orValue('')
      message: a running pod cannot follow a change of k8s.heddle.io/addresses; create the pod again
    - expression: >-
        object.metadata.?annotations['v1.multus-cni.io/default-network'].orValue('')
        == oldObject.metadata.?annotations['v1.multus-cni.io/default-network'].orValue('')
      message: a running pod cannot follow a change of v1.multus-cni.io/default-network; create the pod again
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: heddle-namespaces
spec:
  policyName: heddle-namespaces
  validationActions: [Deny]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: heddle-pods
spec:
  policyName: heddle-pods
  validationActions: [Deny]
