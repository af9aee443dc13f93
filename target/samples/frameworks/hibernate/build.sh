#!/usr/bin/env bash
# Builds payments.jar with Debian's packages, as Maven or Gradle would.
set -euo pipefail
cd "$(dirname "$0")"

lib=/usr/share/java
jars=("$lib"/{hibernate-core,hibernate-entitymanager,hibernate-commons-annotations,antlr,commons-collections3,dom4j,geronimo-jpa_2.0_spec,geronimo-jta-1.2-spec,javassist}.jar
  "$lib"/{jackson-annotations,jackson-core,jackson-databind,postgresql,slf4j-api,slf4j-nop}.jar)

classes=$(mktemp -d)
trap 'rm -rf "$classes"' EXIT
javac --release 8 -Xlint:-options -d "$classes" -cp "$(IFS=:; echo "${jars[*]}")" src/*.java
mkdir "$classes/META-INF"
cp src/persistence.xml "$classes/META-INF"
{
  echo "Main-Class: Main"
  echo "Add-Opens: java.base/java.lang"
  echo "Class-Path: "
  printf '  %s\n' "${jars[@]}"
} >"$classes/manifest"
jar cfm payments.jar "$classes/manifest" -C "$classes" .
