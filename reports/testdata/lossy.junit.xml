<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="idemstorm" tests="7" failures="0" errors="0" skipped="0" time="8.214">
  <testsuite name="failover-async" tests="7" failures="0" errors="0" skipped="0" time="8.214" timestamp="2026-03-14T15:09:26">
    <properties>
      <property name="seed" value="42"></property>
      <property name="reproduce" value="idemstorm run duplicate-key-race --seed 42 --replicas 2"></property>
      <property name="subject" value="bundled server, 2 replicas, PostgreSQL 15.10"></property>
      <property name="tool" value="idemstorm v0.1.0 (8cf53d1)"></property>
      <property name="exit" value="0"></property>
      <property name="acknowledged and lost" value="12"></property>
    </properties>
    <testcase name="validity of the run" classname="idemstorm.failover-async" time="8.214"></testcase>
    <testcase name="at-most-once" classname="idemstorm.failover-async" time="0.000"></testcase>
    <testcase name="order-audit-match" classname="idemstorm.failover-async" time="0.000"></testcase>
    <testcase name="acked-durable" classname="idemstorm.failover-async" time="0.000"></testcase>
    <testcase name="replay-fidelity" classname="idemstorm.failover-async" time="0.000"></testcase>
    <testcase name="legal-transitions" classname="idemstorm.failover-async" time="0.000"></testcase>
    <testcase name="money-conserved" classname="idemstorm.failover-async" time="0.000"></testcase>
  </testsuite>
</testsuites>
