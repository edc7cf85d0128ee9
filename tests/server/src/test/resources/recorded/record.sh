#!/bin/sh
# Records what a released version stores in each kind of database, for RecordedDatabasesIT:
# tests/server/src/test/resources/recorded/record.sh VERSION, where VERSION is known to bin/released-jar and to Release.java.
set -eu

version=${1:?usage: record.sh VERSION}
cd "$(dirname "$0")/../../../../../.."
JAVA_HOME=$(bin/find-jdk)
export JAVA_HOME
mvn -B -ntp -q test -pl tests/server -am -Dtest=DatabaseRecorder -Dsurefire.failIfNoSpecifiedTests=false \
  -Dquerator.release="$version"
ls -l "tests/server/src/test/resources/recorded/$version"
