apiVersion: v2
name: heddle
description: Heddle as the network of a Kubernetes cluster, with services and network policies
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.29.0-0"
