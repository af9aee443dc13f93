#!/usr/bin/env bash
# Builds payments.jar with Debian's packages, as Maven or Gradle would with Spring Boot.
set -euo pipefail
cd "$(dirname "$0")"

lib=/usr/share/java
jars=("$lib"/spring3-{aop,beans,context,core,expression,jdbc,transaction,web,web.servlet}.jar
  "$lib"/jetty9-{http,io,security,server,servlet,util,util-ajax}.jar
  "$lib"/{aopalliance,commons-logging,HikariCP,jackson-annotations,jackson-core,jackson-databind,postgresql,servlet-api,slf4j-api,slf4j-nop}.jar)

classes=$(mktemp -d)
trap 'rm -rf "$classes"' EXIT
# This Spring reads no classes of newer Java versions.
javac --release 8 -Xlint:-options -parameters -d "$classes" -cp "$(IFS=:; echo "${jars[*]}")" src/*.java
cp src/spring.xml "$classes"
{
  echo "Main-Class: Main"
  echo "Class-Path: "
  printf '  %s\n' "${jars[@]}"
} >"$classes/manifest"
jar cfm payments.jar "$classes/manifest" -C "$classes" .
