# The service for API clients. Any node can serve any request.
apiVersion: v1
kind: Service
metadata:
  name: session-manager
spec:
  selector: {app.kubernetes.io/component: node}
  ports:
    - {name: http, port: 3001, targetPort: http}
---
# Gives each pod a DNS name, such as session-manager-0.session-manager-nodes, even when it isn't ready, so Prometheus can scrape it.
apiVersion: v1
kind: Service
metadata:
  name: session-manager-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/component: node}
  ports:
    - {name: http, port: 3001, targetPort: http}
