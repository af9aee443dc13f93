<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="idemstorm" tests="13" failures="1" errors="0" skipped="5" time="8.214">
  <testsuite name="race" tests="13" failures="1" errors="0" skipped="5" time="8.214" timestamp="2026-03-14T15:09:26">
    <properties>
      <property name="seed" value="42"></property>
      <property name="reproduce" value="idemstorm run race --seed 42 --target shop.yaml"></property>
      <property name="subject" value="shop, 2 processes"></property>
      <property name="tool" value="idemstorm v0.1.0 (8cf53d1)"></property>
      <property name="exit" value="1"></property>
    </properties>
    <testcase name="validity of the run" classname="idemstorm.race" time="8.214"></testcase>
    <testcase name="at-most-once" classname="idemstorm.race" time="0.000"></testcase>
    <testcase name="order-audit-match" classname="idemstorm.race" time="0.000"></testcase>
    <testcase name="acked-durable" classname="idemstorm.race" time="0.000"></testcase>
    <testcase name="replay-fidelity" classname="idemstorm.race" time="0.000"></testcase>
    <testcase name="legal-transitions" classname="idemstorm.race" time="0.000"></testcase>
    <testcase name="money-conserved" classname="idemstorm.race" time="0.000"></testcase>
    <testcase name="stays-up" classname="idemstorm.race" time="0.000">
      <failure message="The process server 1 crashed 1.203s into the run (exit code 1), and 2 more times; it was started again 3 times." type="violated">&#xA;  The process server 1 crashed 1.203s into the run (exit code 1), and 2 more times; it was started again 3 times.&#xA;  expected  the process runs until the harness stops it&#xA;  seen      3 crashes&#xA;  rows of server-1.log:&#xA;    id  line&#xA;    1   TypeError: Cannot read properties of undefined (reading &#39;id&#39;)&#xA;    2       at charge (/shop/server.js:41:23)&#xA;    3   Node.js v20.19.2&#xA;&#xA;reproduce: idemstorm run race --seed 42 --target shop.yaml&#xA;</failure>
    </testcase>
    <testcase name="answer-after_4xx" classname="idemstorm.race" time="0.000">
      <skipped message="refused_body: missing; write a body whose action is refused with 4xx"></skipped>
    </testcase>
    <testcase name="answer-fresh" classname="idemstorm.race" time="0.000">
      <skipped message="contract.profile: missing; it names the rules for your answers: ietf, stripe or adr0138"></skipped>
    </testcase>
    <testcase name="answer-replay" classname="idemstorm.race" time="0.000">
      <skipped message="contract.profile: missing; it names the rules for your answers: ietf, stripe or adr0138"></skipped>
    </testcase>
    <testcase name="answer-mismatch" classname="idemstorm.race" time="0.000">
      <skipped message="contract.profile: missing; it names the rules for your answers: ietf, stripe or adr0138"></skipped>
    </testcase>
    <testcase name="answer-in_flight" classname="idemstorm.race" time="0.000">
      <skipped message="contract.profile: missing; it names the rules for your answers: ietf, stripe or adr0138"></skipped>
    </testcase>
  </testsuite>
</testsuites>
