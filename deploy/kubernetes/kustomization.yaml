apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - node.yaml
  - services.yaml
  - budget.yaml

# Set this to the registry location of the image that `make image` builds.
images:
  - name: session-manager
    newName: registry.example/session-manager
    newTag: latest

configMapGenerator:
  - name: settings
    envs: [settings.env]

# deploy/docs/kubernetes.md explains how to generate these files. Changing one triggers a rolling restart.
secretGenerator:
  - name: secrets
    files:
      - secrets/api_keys
      - secrets/cluster
      - secrets/postgres_password
      - secrets/etcd_ca
      - secrets/etcd_client_cert
      - secrets/etcd_client_key
      - secrets/peer_ca
      - secrets/peer_cert
      - secrets/peer_key

labels:
  - pairs: {app.kubernetes.io/name: session-manager}
    includeSelectors: true
    includeTemplates: true
