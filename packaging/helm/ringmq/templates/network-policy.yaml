{{- if .Values.networkPolicy.enabled }}
{{- $own := omit (include "ringmq.selector" (list . "all") | fromYaml) "app.kubernetes.io/component" }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "ringmq.metadata" (list . "network" "") | nindent 2 }}
spec:
  podSelector: {matchLabels: {{ toJson $own }}}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector: {matchLabels: {{ toJson $own }}}
    - from: {{ toJson .Values.networkPolicy.clients }}
      ports:
        {{- range include "ringmq.ports" . | fromJson }}
        - port: {{ int . }}
        {{- end }}
    - from: {{ toJson .Values.networkPolicy.monitoring }}
      ports:
        - port: 5557
    {{- with include "ringmq.externalPorts" . | fromJson }}
    - ports:
        {{- range . }}
        - port: {{ int .port }}
        {{- end }}
    {{- end }}
{{- end }}
