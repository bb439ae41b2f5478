apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: session-manager
spec:
  replicas: 3
  serviceName: session-manager-nodes
  podManagementPolicy: Parallel # nodes don't wait for each other
  minReadySeconds: 10 # delay between pods in a rolling upgrade
  selector: {matchLabels: {app.kubernetes.io/component: node}}
  template:
    metadata:
      labels: {app.kubernetes.io/component: node}
    spec:
      # On SIGTERM a node hands over its accounts for up to 25 s (--drain-timeout), and forces an exit 10 s later.
      terminationGracePeriodSeconds: 40
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault} # allows Landlock, which confines the programs that convert files
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: {app.kubernetes.io/component: node}}
      # Prefer different zones. A second spread constraint would turn off the first on machines without a zone label.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector: {matchLabels: {app.kubernetes.io/component: node}}
      containers:
        - name: node
          image: session-manager
          args: [serve]
          envFrom:
            - configMapRef: {name: settings}
          env:
            # A pod keeps its name across restarts, but its address changes.
            - name: SESSION_MANAGER_NODE_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
            - {name: SESSION_MANAGER_LISTEN, value: "0.0.0.0:3001"}
            # Brackets are required for an IPv6 address and allowed for an IPv4 address.
            - {name: SESSION_MANAGER_PEER_LISTEN, value: "[$(POD_IP)]:7001"}
            - {name: SESSION_MANAGER_GOSSIP_LISTEN, value: "[$(POD_IP)]:7946"}
            - {name: SESSION_MANAGER_DATA, value: /data}
            - {name: SESSION_MANAGER_API_KEYS_FILE, value: /run/secrets/session-manager/api_keys}
            - {name: SESSION_MANAGER_CLUSTER_SECRET_FILE, value: /run/secrets/session-manager/cluster}
            - {name: SESSION_MANAGER_STORE_PASSWORD_FILE, value: /run/secrets/session-manager/postgres_password}
            - {name: SESSION_MANAGER_PEER_TLS_CA_FILE, value: /run/secrets/session-manager/peer_ca}
            - {name: SESSION_MANAGER_PEER_TLS_CERT_FILE, value: /run/secrets/session-manager/peer_cert}
            - {name: SESSION_MANAGER_PEER_TLS_KEY_FILE, value: /run/secrets/session-manager/peer_key}
          ports:
            - {name: http, containerPort: 3001}
            - {name: peer, containerPort: 7001}
            - {name: gossip, containerPort: 7946}
            - {name: gossip-udp, containerPort: 7946, protocol: UDP}
          # /readyz returns 503 while the node starts, drains, or can't reach etcd and the database. The pod then gets no traffic.
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 1
            failureThreshold: 2
          # /livez fails only if the process hangs. A node that is waiting for etcd or the database recovers without a restart.
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          resources: # see deploy/docs/sizing.md
            requests: {cpu: 250m, memory: 512Mi}
            limits: {memory: 2560Mi} # 2Gi for the node, and 512Mi for the programs that convert files
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secrets, mountPath: /run/secrets/session-manager, readOnly: true}
      volumes:
        - name: secrets
          secret: {secretName: secrets, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 5Gi}} # media in transit (--media-space), --media-cache, and 1 GB for a history sync
