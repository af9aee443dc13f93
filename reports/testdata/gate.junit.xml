<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="idemstorm" tests="10" failures="1" errors="0" skipped="1" time="8.214">
  <testsuite name="duplicate-key-race" tests="10" failures="1" errors="0" skipped="1" time="8.214" timestamp="2026-03-14T15:09:26">
    <properties>
      <property name="seed" value="42"></property>
      <property name="reproduce" value="idemstorm run duplicate-key-race --seed 42 --replicas 2"></property>
      <property name="subject" value="bundled server, 2 replicas, PostgreSQL 15.10"></property>
      <property name="tool" value="idemstorm v0.1.0 (8cf53d1)"></property>
      <property name="exit" value="4"></property>
    </properties>
    <testcase name="validity of the run" classname="idemstorm.duplicate-key-race" time="8.214"></testcase>
    <testcase name="at-most-once" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="order-audit-match" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="acked-durable" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="replay-fidelity" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="legal-transitions" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="money-conserved" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="gate: order fresh response p99" classname="idemstorm.duplicate-key-race" time="0.000">
      <failure message="order fresh response p99 is 12.0 ms (95 % interval 10.8 ms to 14.5 ms, 6,400 samples), the limit is 10.0 ms" type="violated"></failure>
    </testcase>
    <testcase name="gate: order replay response p90" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="gate: checkout fresh response p99" classname="idemstorm.duplicate-key-race" time="0.000">
      <skipped message="checkout fresh response p99 is – (95 % interval –, 12 samples), the limit is 60.0 ms; the scenario does not claim it"></skipped>
    </testcase>
  </testsuite>
</testsuites>
