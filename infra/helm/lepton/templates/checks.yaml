{{- /* Refuses what values.schema.json cannot judge, or cannot explain. It makes no object. */}}
{{- $region := .Values.region }}
{{- if not .Values.image }}
  {{- fail "Set image to what infra/image.sh has built, as in --set image=registry.example/lepton:0.7.0." }}
{{- end }}

{{- if and .Values.invitation .Values.invitationSecret }}
  {{- fail "Set invitation or invitationSecret, not both." }}
{{- end }}
{{- if and .Values.invitation (not (regexMatch `^https://\S+#\S+$` .Values.invitation)) }}
  {{- fail "invitation is not an invitation. Use what `lepton cluster invite NAME -q` prints." }}
{{- end }}
{{- if not (include "lepton.hasRegion" .) }}
  {{- if .Values.cluster }}
    {{- fail "The invitation names the cluster. Leave cluster out." }}
  {{- end }}
  {{- if gt (int $region.silos) 1 }}
    {{- fail "With an invitation no region is installed, so region.silos has no effect. Leave it out." }}
  {{- end }}
  {{- if $region.serviceAccount.annotations }}
    {{- fail "With an invitation no region is installed, so region.serviceAccount has no effect. Leave it out." }}
  {{- end }}
  {{- range list "name" "address" "residency" "invitation" "beginAnew" "settings" "secret" "env" "envFrom" "podLabels" }}
    {{- if get $region . }}
      {{- fail (printf "With an invitation no region is installed, so region.%s has no effect. Leave it out." .) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- $cluster := include "lepton.cluster" . }}
{{- if or (gt (len $cluster) 20) (not (regexMatch "^[a-z0-9]+(-[a-z0-9]+)*$" $cluster)) }}
  {{- fail "cluster takes up to 20 lower-case letters, digits and single dashes." }}
{{- end }}
{{- if not (regexMatch "^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$" (include "lepton.region" .)) }}
  {{- fail "region.name takes up to 63 lower-case letters, digits and dashes." }}
{{- end }}
{{- if not (regexMatch `^https://[^/\s]+/$` (include "lepton.address" .)) }}
  {{- fail "region.address must be an https address without a path, as in https://lepton.example:8443/." }}
{{- end }}
{{- if and $region.service.nodePort (eq $region.service.type "ClusterIP") }}
  {{- fail "region.service.nodePort needs region.service.type NodePort or LoadBalancer." }}
{{- end }}

{{- if hasKey $region.settings "privateAddress" }}
  {{- fail "region.settings.privateAddress is not supported: the chart serves https only. Run such a region yourself, and add this cluster by an invitation." }}
{{- end }}
{{- if not (include "lepton.hasPostgres" .) }}
  {{- if or (gt (int $region.silos) 1) (hasKey $region.settings "cluster") }}
    {{- fail "Several silos need a database. Set region.settings.store.postgres, or leave out region.silos and region.settings.cluster." }}
  {{- end }}
{{- end }}
{{- if dig "cluster" "address" "" $region.settings }}
  {{- fail "The chart writes cluster.address itself: each silo has the address of its pod." }}
{{- end }}
{{- if regexMatch `(?i)(password|pwd|psw|accountkey|sharedaccesssignature) *=` (pick $region.settings "store" "cluster" | toJson) }}
  {{- fail "region.settings becomes a ConfigMap, and must hold no password. Leave it out and set PGPASSWORD, or write env:NAME for the connection string. Give the variable by region.envFrom or region.env." }}
{{- end }}
{{- range list "region" "dataFolder" "fleet" }}
  {{- if hasKey $region.settings . }}
    {{- fail (printf "The chart writes %s itself. Use region.name, region.address, region.residency and region.storage." .) }}
  {{- end }}
{{- end }}
{{- range regexFindAll `"secret(Key)?":"[^"]*` (pick $region.settings "webhooks" "stores" "artifacts" "pools" | toJson) -1 }}
  {{- if not (contains `":"env:` .) }}
    {{- fail "region.settings becomes a ConfigMap, and must hold no secret. Write env:NAME there, and give the variable by region.envFrom or region.env." }}
  {{- end }}
{{- end }}
{{- if dig "https" "listen" "" $region.settings }}
  {{- fail "The chart writes https.listen itself. Use region.service.port." }}
{{- end }}
{{- if not (dig "signIn" "required" true $region.settings) }}
  {{- fail "Sign-in cannot be switched off: without it, the region serves no person outside of its own pod." }}
{{- end }}

{{- if not (regexMatch "^(/[^/]+){2,}$" (include "lepton.stateFolder" .)) }}
  {{- fail "agent.stateFolder must be the absolute path of a folder for Lepton alone, as in /mnt/disk/lepton." }}
{{- end }}
{{- if and (eq .Values.gpus.mode "whole") (not .Values.gpus.pools) }}
  {{- fail "gpus.mode whole needs gpus.pools, so that no other pod gets these GPUs, as in [{count: 8, nodeSelector: {pool: h100}}]." }}
{{- end }}
{{- if and (eq .Values.gpus.mode "shared") .Values.gpus.pools }}
  {{- fail "gpus.pools goes with gpus.mode whole." }}
{{- end }}

{{- range values .Values.tasks.resources }}
  {{- range keys . }}
    {{- if regexMatch `^(cpu|memory|google\.com/tpu|nvidia\.com/(gpu|mig-).*)$` . }}
      {{- fail (printf "tasks.resources cannot name %s. Each job's spec sets it." .) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- $kinds := list "configMap" "emptyDir" "hostPath" "nfs" "persistentVolumeClaim" "secret" }}
{{- range .Values.tasks.volumes }}
  {{- range without (keys .) "name" }}
    {{- if not (has . $kinds) }}
      {{- fail (printf "tasks.volumes does not support %s. Use one of: %s." . (join ", " $kinds)) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- with lookup "apps/v1" "Deployment" .Release.Namespace "lepton-bridge" }}
  {{- $now := include "lepton.membership" $ }}
  {{- $before := dig "metadata" "annotations" "lepton.dev/membership" $now . }}
  {{- if ne $before $now }}
    {{- fail (printf "This namespace was installed with %s, and cannot change to %s. Pass the earlier values again, or use --reset-then-reuse-values." $before $now) }}
  {{- end }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace "lepton-region" }}
  {{- if eq (empty .spec.volumeClaimTemplates) (empty (include "lepton.hasPostgres" $)) }}
    {{- fail "A region cannot change between SQLite and PostgreSQL. Keep region.settings.store.postgres as it was, or install a new region." }}
  {{- end }}
{{- end }}
