# Three silos with a volume each. Create secret.yaml first. docs/library/deployment.md explains the choices.
apiVersion: v1
kind: Service
metadata:
  name: shop-silos
spec:
  # Gives each pod a name such as shop-0.shop-silos. The silos must find each other before any of them is ready.
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app: shop
  ports:
    - { name: founders, port: 11110 }
    - { name: silo, port: 11111 }
    - { name: gateway, port: 30000 }
---
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  selector:
    app: shop
  ports:
    - { name: http, port: 80, targetPort: http }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: shop
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop
spec:
  replicas: 3
  serviceName: shop-silos
  # No pod gets ready alone, so they must start together. Updates still replace one pod at a time.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  selector:
    matchLabels:
      app: shop
  template:
    metadata:
      labels:
        app: shop
    spec:
      # The hook before a stop waits for up to 15 minutes. A usual stop takes seconds.
      terminationGracePeriodSeconds: 960
      automountServiceAccountToken: false
      # Each silo needs a machine of its own. Two on one machine could hold the majority of a group.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchExpressions:
                  - { key: app, operator: In, values: [shop] }
      securityContext:
        runAsNonRoot: true
        # The group of the user in .NET's images. It gets to write to the volume.
        fsGroup: 1654
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: shop
          image: shop:1
          ports:
            - { name: http, containerPort: 8080 }
            - { name: founders, containerPort: 11110 }
            - { name: silo, containerPort: 11111 }
            - { name: gateway, containerPort: 30000 }
          env:
            - name: Raft__Name
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: Raft__Address
              valueFrom:
                fieldRef: { fieldPath: status.podIP }
            - name: Raft__Secret
              valueFrom:
                secretKeyRef: { name: shop, key: raft-secret }
            - { name: Raft__Members, value: "shop-0.shop-silos:11110,shop-1.shop-silos:11110,shop-2.shop-silos:11110" }
            - { name: Raft__Data, value: /data/raft }
            - { name: Logging__LogLevel__Microsoft.AspNetCore, value: Warning }
            - { name: Logging__LogLevel__Polly, value: Warning } # Orleans logs two lines through it for each new grain
          # Holds a rollout until the next pod may stop. The pod listens only after the founding silos have met, so it gets an hour.
          startupProbe:
            httpGet: { path: /health/started, port: http }
            periodSeconds: 2
            timeoutSeconds: 10
            failureThreshold: 1800
            terminationGracePeriodSeconds: 30
          readinessProbe:
            httpGet: { path: /health/ready, port: http }
            periodSeconds: 2
            timeoutSeconds: 10
            failureThreshold: 3
          livenessProbe:
            httpGet: { path: /health/live, port: http }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
            terminationGracePeriodSeconds: 30
          lifecycle:
            # Keeps the silo running while a majority or a repair needs it.
            preStop:
              httpGet: { path: /health/before-stop, port: http }
          resources:
            # No processor limit: a throttled silo misses heartbeats.
            requests: { cpu: 500m, memory: 1Gi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 10Gi
