apiVersion: v2
name: quorate
description: A coordination service of three or five nodes
type: application
version: 0.8.0
appVersion: 0.8.0
kubeVersion: ">=1.27.0-0"
