{{- $tasks := .Values.tasks -}}
# Agents make each task's pod from this. It owns those pods, so they go when the release does.
apiVersion: v1
kind: PodTemplate
metadata: {{- include "lepton.metadata" (list . "task") | nindent 2 }}
template:
  metadata:
    labels: {{ merge (include "lepton.labels" (list . "task") | fromYaml) $tasks.labels | toJson }}
    annotations: {{ toJson $tasks.annotations }}
  spec:
    {{- include "lepton.pullSecrets" . | nindent 4 }}
    serviceAccountName: lepton-task
    automountServiceAccountToken: false
    {{- with .Values.gpus.runtimeClassName }}
    runtimeClassName: {{ quote . }}
    {{- end }}
    {{- with $tasks.priorityClassName }}
    priorityClassName: {{ quote . }}
    {{- end }}
    containers:
      - name: task
        image: {{ $tasks.image | default .Values.image | quote }}
        imagePullPolicy: IfNotPresent
        env: {{ toJson $tasks.env }}
        securityContext: {{ toJson $tasks.securityContext }}
        volumeMounts: {{ toJson $tasks.volumeMounts }}
    volumes: {{ toJson $tasks.volumes }}
