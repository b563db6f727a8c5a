# Create it once, with a random value. The placeholder is too short, so no silo starts with it:
#     sed "s/CHANGE-ME/$(openssl rand -hex 16)/" samples/Kubernetes/secret.yaml | kubectl create -f -
apiVersion: v1
kind: Secret
metadata:
  name: shop
stringData:
  raft-secret: "CHANGE-ME"
