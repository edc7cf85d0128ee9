#!/bin/sh
# To be sourced: functions that set the status of pods, as a kubelet would.

set_status() { # a namespace, a pod, its phase, and True or False for its readiness
  # The time is in the past, so that nothing waits for minReadySeconds.
  kubectl -n "$1" patch "$2" --subresource status --type merge \
    -p "status: {phase: $3, conditions: [{type: Ready, status: '$4', lastTransitionTime: '2020-01-01T00:00:00Z'}]}"
}

# Makes every new node of the namespace "default" ready, and lets the chart's hooks succeed.
start_all_pods() {
  kubectl get pods --watch --field-selector status.phase=Pending -o name | while read -r pod; do
    case $pod in
      *-test | *-check) set_status default "$pod" Succeeded False ;;
      *) set_status default "$pod" Running True ;;
    esac
  done
}
