{{- $role := list . "agent" }}
{{- $agent := .Values.agent }}
{{- $state := include "lepton.stateFolder" . }}
{{- $isWhole := eq .Values.gpus.mode "whole" -}}
apiVersion: apps/v1
kind: DaemonSet
metadata: {{- include "lepton.metadata" $role | nindent 2 }}
spec:
  selector:
    matchLabels: {{- include "lepton.labels" $role | nindent 6 }}
  # A node has one agent at a time. The new one adopts the pods of the old one.
  updateStrategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 0, maxUnavailable: {{ toJson $agent.maxUnavailable }}}
  template:
    metadata:
      labels: {{- include "lepton.labels" $role | nindent 8 }}
    spec:
      {{- include "lepton.placement" $agent | nindent 6 }}
      {{- include "lepton.pullSecrets" . | nindent 6 }}
      serviceAccountName: lepton-agent
      enableServiceLinks: false
      hostPID: true
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      {{- if and $isWhole .Values.gpus.runtimeClassName }}
      runtimeClassName: {{ quote .Values.gpus.runtimeClassName }}
      {{- end }}
      containers:
        - name: agent
          {{- include "lepton.image" . | nindent 10 }}
          command: [dotnet, /app/local/agent/Lepton.Agent.dll]
          args:
            - {{ printf "--state=%s" $state | quote }}
            - --on-stop=keep
            - --address=$(HOST_IP)
            - --health-port={{ $agent.healthPort }}
            - --bridge=lepton-bridge
            - --bridge-token=/etc/lepton/bridge/token
            - --gpus={{ .Values.gpus.mode }}
            - --containers=kubernetes
            - --kubernetes-node=$(NODE)
            - --kubernetes-namespace={{ .Release.Namespace }}
            - --pod-template=lepton-task
            - --default-image={{ .Values.tasks.image | default .Values.image }}
            - --pod-pending-seconds={{ .Values.tasks.pendingSeconds }}
            - --pod-start-seconds={{ .Values.tasks.startSeconds }}
            {{- range $agent.args }}
            - {{ quote . }}
            {{- end }}
          env:
            - {name: HOME, value: /tmp}
            - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
            - {name: HOST_IP, valueFrom: {fieldRef: {fieldPath: status.hostIP}}}
            {{- if $isWhole }}
            # NVIDIA's runtime then gives the agent the driver's libraries and all devices.
            - {name: NVIDIA_VISIBLE_DEVICES, value: all}
            - {name: NVIDIA_DRIVER_CAPABILITIES, value: "compute,utility"}
            {{- end }}
          {{- include "lepton.probes" (printf "host: 127.0.0.1, port: %v" $agent.healthPort) | nindent 10 }}
          securityContext:
            runAsUser: 0
            runAsGroup: 0
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
              add: [CHOWN, DAC_OVERRIDE, FOWNER, KILL, SETGID, SETUID, SYS_PTRACE]
            seccompProfile: {type: RuntimeDefault}
          resources: {{ toJson $agent.resources }}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            # Tasks mount its folders by their paths on the node, so the path is the same inside.
            - {name: state, mountPath: {{ quote $state }}}
            - {name: tmp, mountPath: /tmp}
            - {name: bridge, mountPath: /etc/lepton/bridge}
            {{- range $agent.volumeMounts }}
            - {{ toJson . }}
            {{- end }}
      volumes:
        - {name: state, hostPath: {path: {{ quote $state }}, type: DirectoryOrCreate}}
        - {name: tmp, emptyDir: {}}
        - name: bridge
          projected:
            sources: [{serviceAccountToken: {audience: lepton-bridge, expirationSeconds: 600, path: token}}]
        {{- range $agent.volumes }}
        - {{ toJson . }}
        {{- end }}
