apiVersion: v2
name: querator
description: A work queue over HTTP that keeps its items in the database you already run.
type: application
version: 0.9.0-SNAPSHOT
appVersion: 0.9.0-SNAPSHOT
kubeVersion: ">=1.27.0-0"
keywords: [queue, jobs, postgresql, mysql, mongodb]
