{{- if .Values.tls.createIssuer }}
{{- $name := include "tenure.name" . -}}
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "tenure.metadata" (list . "-self-signed" "certs") | nindent 2 }}
spec:
  selfSigned: {}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "tenure.metadata" (list . "-issuer" "certs") | nindent 2 }}
spec:
  isCA: true
  secretName: {{ $name }}-issuer
  issuerRef: {kind: Issuer, name: {{ $name }}-self-signed}
  commonName: {{ $name }} CA
  # Applications have copies of this certificate. By default it would last 90 days, and since cert-manager 1.18 each
  # renewal would change its key. It lasts ten years, and the copies can be replaced during the last one.
  duration: 87600h0m0s
  renewBefore: 8760h0m0s
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Never}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  {{- include "tenure.metadata" (list . "-issuer" "certs") | nindent 2 }}
spec:
  ca: {secretName: {{ $name }}-issuer}
{{- end }}
