# One collector that keeps its Events on a volume. An Ingress or a mesh has to handle TLS.
# No real cluster has run this yet. See docs/kit/containers.md#run-it-on-kubernetes
#
# Change the image and AEP_PUBLIC_URL, and then run:
#   kubectl create secret generic aep-collector --from-file=aep/tokens
#   kubectl apply -f deploy/kubernetes.yaml
apiVersion: v1
kind: Service
metadata:
  name: aep-collector
spec:
  selector:
    app: aep-collector
  ports:
    - name: http
      port: 8787
---
# A Deployment would start the new pod while the old one still holds the folder.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: aep-collector
spec:
  # More than one needs PostgreSQL. Otherwise, each pod would have different Events.
  replicas: 1
  serviceName: aep-collector
  selector:
    matchLabels:
      app: aep-collector
  template:
    metadata:
      labels:
        app: aep-collector
    spec:
      securityContext:
        runAsNonRoot: true
        # With defaultMode 0440, this lets the collector read its Secret, and nobody else.
        fsGroup: 1000
        # Otherwise, each mount would open the collector's own files to that group.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: collector
          # Build it from deploy/Containerfile, and push it to your own registry.
          image: registry.example/aep-collector:1
          env:
            # Every name that clients use. Write https even if a mesh adds the TLS.
            # A name is admitted on any port. Other namespaces need https://aep-collector.NAMESPACE.svc.
            - name: AEP_PUBLIC_URL
              value: https://aep.example,https://aep-collector
            - name: AEP_TLS_PROXY
              value: 'true'
            - name: AEP_HOST
              value: '::' # IPv4 and IPv6
            - name: AEP_TOKEN_FILE
              value: /secrets/tokens
          ports:
            - name: http
              containerPort: 8787
          startupProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet: { path: /livez, port: http }
            timeoutSeconds: 6
          # /readyz fails while the disk is full, which would cut readers off from the only pod.
          readinessProbe:
            httpGet: { path: /healthz, port: http }
            timeoutSeconds: 6
          resources:
            requests: { cpu: 250m }
            limits: { memory: 1Gi }
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: secrets
              mountPath: /secrets
      volumes:
        - name: secrets
          secret:
            secretName: aep-collector
            defaultMode: 0440
  volumeClaimTemplates:
    # Use block storage. The folder's lock doesn't work on NFS.
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
