apiVersion: v2
name: lepton
description: Runs Lepton's tasks as pods, for a new region in the cluster or for one that exists.
type: application
version: 0.7.0
appVersion: 0.7.0
# From 1.30 on, a pod's token names its node, and admission policies are stable.
kubeVersion: ">=1.30.0-0"
