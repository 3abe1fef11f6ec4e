#!/bin/sh
# Creates an overlay's missing secrets, and the patch that gives the mesh the token keys. Run from the repository root after "npm
# run build": deploy/kubernetes/make-secrets.sh small
set -eu
cd "$(dirname "$0")/overlays/$1"
root=../../../..
node "$root/dist/scripts/init.js" --secrets=secrets --logins=secrets/logins
cat > secrets/token-keys.yaml <<PATCH
apiVersion: security.istio.io/v1
kind: RequestAuthentication
metadata: { name: broadcaster }
spec:
  jwtRules:
    - issuer: telltale
      audiences: [telltale-alerts]
      forwardOriginalToken: true
      jwks: '$(tr -d '\n' < secrets/tokens/jwks.json)'
PATCH
echo "deploy/kubernetes/overlays/$1/secrets has all secrets: keep it out of the repository, and back it up."
