#!/bin/sh
# Records what a released version stores in each kind of database and in its Raft folders, for RecordedDatabasesIT and RecordedClusterIT:
# tests/server/src/test/resources/recorded/record.sh VERSION [JAR], where VERSION is known to Release.java.
# JAR is the absolute path of that version's packaged node. Only the last release needs none.
set -eu

version=${1:?usage: record.sh VERSION [JAR]}
cd "$(dirname "$0")/../../../../../.."
JAVA_HOME=$(bin/find-jdk)
export JAVA_HOME
jar=${2:-$(bin/released-jar "$version")}
mvn -B -ntp -q test -pl tests/server -am -Dtest=DatabaseRecorder,ClusterRecorder -Dsurefire.failIfNoSpecifiedTests=false \
  -Dquerator.release="$version" -Dquerator.jar="$jar"
ls -l "tests/server/src/test/resources/recorded/$version"
