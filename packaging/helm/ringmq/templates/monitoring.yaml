{{- define "ringmq.monitoringMetadata" -}}
{{- $metadata := include "ringmq.metadata" (list (index . 0) "monitoring" (index . 1)) | fromYaml }}
{{- $_ := merge $metadata.labels (index . 0).Values.monitoring.labels (index . 2) }}
{{- toYaml $metadata }}
{{- end }}

{{- if .Values.monitoring.serviceMonitor }}
---
# The job gets the name of the Service, which contains "ringmq", as the alert rules require.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "ringmq.monitoringMetadata" (list . "" dict) | nindent 2 }}
  annotations:
    # Argo CD cannot look up the Secret, so it applies this object after the job that writes the token.
    argocd.argoproj.io/sync-wave: "1"
spec:
  selector:
    matchLabels:
      {{- include "ringmq.selector" (list . "nodes") | nindent 6 }}
  endpoints:
    - port: http
      interval: 30s
      {{- with include "ringmq.tokenSecret" . }}
      authorization:
        credentials: {name: {{ quote . }}, key: metrics.token}
      {{- end }}
      {{- if .Values.tls.enabled }}
      scheme: https
      tlsConfig:
        serverName: {{ include "ringmq.host" . }}
        ca:
          secret: {name: {{ include "ringmq.tlsSecret" . | quote }}, key: ca.crt}
      {{- end }}
{{- end }}
{{- if .Values.monitoring.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "ringmq.monitoringMetadata" (list . "" dict) | nindent 2 }}
spec:
  {{- .Files.Get "files/alerts.yml" | nindent 2 }}
{{- end }}
{{- if .Values.monitoring.dashboards }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "ringmq.monitoringMetadata" (list . "-dashboards" (dict "grafana_dashboard" "1")) | nindent 2 }}
data:
  {{- (.Files.Glob "files/grafana/*.json").AsConfig | nindent 2 }}
{{- end }}
