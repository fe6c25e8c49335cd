apiVersion: v2
name: heddle
description: Heddle as the network of a Kubernetes cluster, with services and network policies
type: application
version: 0.6.0-dev
appVersion: 0.6.0-dev
kubeVersion: ">=1.29.0-0"
