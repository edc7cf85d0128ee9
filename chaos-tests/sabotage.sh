#!/bin/sh
# Shows that the chaos and model tests work: breaks the product on purpose, each way in a copy of this checkout, and demands
# that a run finds it: chaos-tests/sabotage.sh [name ...], a name being one of chaos-tests/sabotage/*.patch; all without one.
# Needs what the build needs, and `patch`. Each takes a build and a run of up to two minutes; the copies are removed.
# With --simulate as the first argument, ./querator simulate must find the defects, which needs no copy and no second build.
set -eu

root=$(cd "$(dirname "$0")/.." && pwd -P)
work=$(mktemp -d "${TMPDIR:-/tmp}/querator-sabotage-XXXXXX")
trap 'rm -rf "$work"' EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# What brings each to light: faults of a chaos run with its further options, a scenario of the simulation, or a test of the module queue.
finder() {
  case $1 in
    no-fence) echo pause-node,pause-leader,isolate-node ;;
    early-answer) echo cut-database,kill-node ;;
    no-lease-log) echo kill-node,stop-node ;;
    grant-before-release) echo drain-node ;;
    back-to-tail) echo cut-clients ;;
    group-unlocked) echo drain-node ;;
    place-forgotten) echo drain-node,kill-database,refuse-database ;;
    limit-undivided) echo drain-node ;;
    time-repeated) echo rolling-restart ;;
    outbox-resent) echo lose-commits,kill-database --orders 50000 --load 5 ;;
    outbox-unnumbered) echo lose-commits,kill-database --orders 50000 --load 5 ;;
    declined-dropped) echo kill-database,lose-commits --workflows 180 --load 0 ;;
    copies-dropped) echo 'ChainModelTest#keepsAllInvariants' ;;
    copies-repeated) echo 'ChainModelTest#keepsAllInvariants' ;;
    join-early) echo kill-database,lose-commits --workflows 180 --load 0 ;;
    results-swapped) echo none --workflows 180 --load 0 ;;
    local-counted-twice) echo none --workflows 180 --load 0 ;;
    local-part-sent) echo none --workflows 180 --load 0 ;;
    dead-unkept) echo kill-database,lose-commits --workflows 180 --load 0 ;;
    replay-gap) echo none --workflows 180 --load 0 ;;
    cancel-forgotten) echo kill-database --jobs 600 --load 0 ;;
    cancel-expires) echo none --jobs 600 --load 0 ;;
    cancel-splits) echo none --jobs 600 --load 0 ;;
    cancel-completes) echo none --jobs 600 --load 0 ;;
    cancel-copied) echo none --jobs 600 --load 0 ;;
    cancel-dead) echo none --jobs 600 --load 0 ;;
    cancel-unlocks) echo none --jobs 600 --load 0 ;;
    parts-spared) echo none --jobs 600 --load 0 ;;
    death-outlives) echo none --jobs 600 --load 0 ;;
    steps-unflagged) echo none --sagas 200 --load 0 ;;
    late-checkpoint) echo none --sagas 200 --load 0 ;;
    last-write-wins) echo none --sagas 200 --load 0 ;;
    signal-missed) echo none --sagas 200 --load 0 ;;
    redrive-restarts) echo none --sagas 200 --load 0 ;;
    seal-unchecked) echo none --deletions 200 --load 0 ;;
    change-unconfirmed) echo slow-links --deletions 200 --load 0 ;;
    failover-unnoticed) echo promote-lagging --replicated ;;
    unconfirmed-commit) echo cancel-waits --replicated ;;
    late-worker) echo 'ModelTest#holdsTheRulesOfFlowControlInRandomHistories' ;;
    late-in-group) echo 'ModelTest#holdsTheRulesOfFlowControlInRandomHistories' ;;
    id-reused) echo none ;;
    group-forgotten) echo 'ModelTest#holdsTheRulesOfFlowControlInRandomHistories' ;;
    false-duplicate) echo 'ModelTest#holdsTheRulesOfFlowControlInRandomHistories' ;;
    drop-deletes) echo --scenario resize ;;
    drain-reopens) echo --scenario drain ;;
    release-hurried) echo --scenario handover ;;
    cancel-unhandled) echo --scenario handlers ;;
    steps-swept) echo --scenario handlers ;;
    plain-pays) echo 'PlainQueueTest#doesWhatWasRecorded' ;;
    plain-chained) echo 'PlainQueueTest#doesWhatWasRecorded' ;;
    *) echo "no faults are known for '$1'" >&2; return 1 ;;
  esac
}

# These three end with 1 if they find something: by_… FINDER COPY LOG
by_chaos() {
  ended=0
  # Workflows run only for the defects that they are meant to find.
  case $1 in
    *--workflows*) options=$1 ;;
    *) options="$1 --workflows 0" ;;
  esac
  # shellcheck disable=SC2086 # the faults may be followed by options
  "$2/querator" chaos --minutes 2 --seed "${SEED:-1}" --faults $options --report "$2/report" >"$3" 2>&1 || ended=$?
  # A build that fails also ends with 1.
  grep 'violations;' "$3" >/dev/null || return 3
  grep -E 'violations;|^[A-Z_]+: ' "$3" | head -n 6
  return "$ended"
}

by_test() {
  JAVA_HOME=$("$2/bin/find-jdk") mvn -B -f "$2/pom.xml" -pl queue -am -P '!format' test "-Dtest=$1" \
    -Dsurefire.failIfNoSpecifiedTests=false >"$3" 2>&1 && return 0
  grep -E '^\[ERROR\] Tests run: 1, Failures: 1' "$3" >/dev/null || return 3
  grep -E -A 2 'AssertionError|AssertionFailedError' "$3" | grep -v '^[[:space:]]*at ' | cut -c 1-160 | head -n 6
  return 1
}

by_simulation() {
  # Several short seeds find a defect sooner than one long run.
  chaos="--seconds 20 --faults ${1%% *}"
  case $1 in
    --scenario*) options=$1 ;;
    *--workflows*) options="$chaos --workflows 30" ;;
    *--jobs*) options="$chaos --jobs 200" ;;
    *--sagas*) options="$chaos --sagas 50" ;;
    *--deletions*) options="$chaos --deletions 60" ;;
    *) options="$chaos --load 10" ;;
  esac
  ended=0
  # shellcheck disable=SC2086 # the options are meant to be split
  "$root/querator" simulate --seed "${SEED:-1}" --seeds "${SEEDS:-6}" --patch "$2" $options >"$3" 2>&1 || ended=$?
  # A build that fails also ends with 1.
  grep 'processor minutes' "$3" >/dev/null || return 3
  # A simulation that crashes has not shown that a rule finds the defect.
  ! grep 'the JVM has ended' "$3" || return 3
  grep -E 'processor minutes|^[A-Z_]+: ' "$3" | cut -c 1-160 | tail -n 6
  return "$ended"
}

copy_with_patch() {
  echo "== $name: building"
  mkdir "$copy"
  (cd "$root" && tar -cf - --exclude=target --exclude=.git --exclude=./data --exclude=node_modules --exclude=.venv .) |
    tar -xf - -C "$copy"
  patch -s -d "$copy" -p1 <"$patch_file"
}

simulates=
if [ "${1:-}" = --simulate ]; then
  simulates=yes
  shift
fi
if [ $# -eq 0 ]; then
  set -- $(cd "$root/chaos-tests/sabotage" && ls | sed 's/\.patch$//')
fi

missed=
inconclusive=
for name in "$@"; do
  patch_file=$root/chaos-tests/sabotage/$name.patch
  [ -f "$patch_file" ] || { echo "no such sabotage: $name" >&2; exit 2; }
  chosen=$(finder "$name")
  copy=$work/$name
  status=0
  case $simulates$chosen in
    yes*Test*)
      echo "== $name: skipped, because only a unit test finds it; see docs/internals/simulation.md"
      continue
      ;;
    yes* | --scenario*)
      if grep '^+++ b/storage/.*/postgres/' "$patch_file" >/dev/null || [ "${chosen#*--orders}" != "$chosen" ]; then
        echo "== $name: skipped, because the simulation has no real database"
        continue
      fi
      by_simulation "$chosen" "$patch_file" "$work/$name.log" || status=$?
      ;;
    *Test*)
      copy_with_patch
      by_test "$chosen" "$copy" "$work/$name.log" || status=$?
      ;;
    *)
      copy_with_patch
      by_chaos "$chosen" "$copy" "$work/$name.log" || status=$?
      ;;
  esac
  if [ "$status" -eq 1 ]; then
    echo "== $name: found"
  elif [ "$status" -eq 4 ]; then
    echo "== $name: inconclusive, because the machine was starved"
    inconclusive="$inconclusive $name"
  else
    tail -n 20 "$work/$name.log"
    echo "== $name: NOT found (the run ended with $status)"
    missed="$missed $name"
  fi
  rm -rf "$copy"
done

if [ -n "$missed" ]; then
  echo "not found:$missed" >&2
  exit 1
fi
if [ -n "$inconclusive" ]; then
  echo "inconclusive:$inconclusive" >&2
  exit 4
fi
echo "all were found"
