{{- /* What the bridge joins with: an invitation, or a token that it shares with the region beside it. */}}
{{- if not .Values.invitationSecret }}
apiVersion: v1
kind: Secret
metadata: {{- include "lepton.metadata" (list . "join") | nindent 2 }}
data:
  {{- if .Values.invitation }}
  invitation: {{ b64enc .Values.invitation }}
  {{- else }}
  {{- $before := lookup "v1" "Secret" .Release.Namespace "lepton-join" }}
  token: {{ dig "data" "token" (randAlphaNum 48 | b64enc) $before }}
  {{- with .Values.region.invitation }}
  region-invitation: {{ b64enc . }}
  {{- end }}
  {{- end }}
{{- end }}
