{{- if eq .Values.tls.mode "cert-manager" }}
{{- range $role := list "node" "root" "monitor" }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "tenure.metadata" (list $ (print "-" $role) "certs") | nindent 2 }}
spec:
  secretName: {{ include "tenure.secret" (list $ $role) | quote }}
  {{- if $.Values.tls.createIssuer }}
  issuerRef: {kind: Issuer, name: {{ include "tenure.name" $ }}-issuer}
  {{- else }}
  issuerRef: {{ toJson $.Values.tls.issuerRef }}
  {{- end }}
  commonName: {{ $role }}
  uris: ["urn:tenure:{{ include "tenure.realm" $ }}:{{ $role }}"]
  privateKey: {algorithm: ECDSA, size: 256, encoding: PKCS8, rotationPolicy: Always}
  {{- if eq $role "node" }}
  usages: [digital signature, server auth, client auth]
  {{- $ip := include "tenure.etcdHost" $ | regexFind "^[0-9.]+$|^.*:.*$" }}
  {{- $names := printf "*.%s,%s,%s" (include "tenure.domain" $) (include "tenure.fullPodNames" $) (include "tenure.extraNames" $) }}
  dnsNames: {{ without (splitList "," $names) $ip | uniq | toJson }}
  {{- with $ip }}
  ipAddresses: [{{ quote . }}]
  {{- end }}
  {{- else }}
  usages: [digital signature, client auth]
  {{- end }}
{{- end }}
{{- end }}
