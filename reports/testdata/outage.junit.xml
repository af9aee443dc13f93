<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="idemstorm" tests="8" failures="1" errors="0" skipped="0" time="8.214">
  <testsuite name="store-outage" tests="8" failures="1" errors="0" skipped="0" time="8.214" timestamp="2026-03-14T15:09:26">
    <properties>
      <property name="seed" value="7"></property>
      <property name="reproduce" value="idemstorm run store-outage --seed 7"></property>
      <property name="subject" value="bundled server, 2 replicas, PostgreSQL 15.10"></property>
      <property name="tool" value="idemstorm v0.1.0 (8cf53d1)"></property>
      <property name="exit" value="1"></property>
    </properties>
    <testcase name="validity of the run" classname="idemstorm.store-outage" time="8.214"></testcase>
    <testcase name="at-most-once" classname="idemstorm.store-outage" time="0.000"></testcase>
    <testcase name="order-audit-match" classname="idemstorm.store-outage" time="0.000"></testcase>
    <testcase name="acked-durable" classname="idemstorm.store-outage" time="0.000"></testcase>
    <testcase name="replay-fidelity" classname="idemstorm.store-outage" time="0.000"></testcase>
    <testcase name="legal-transitions" classname="idemstorm.store-outage" time="0.000"></testcase>
    <testcase name="money-conserved" classname="idemstorm.store-outage" time="0.000"></testcase>
    <testcase name="fail-closed" classname="idemstorm.store-outage" time="0.000">
      <failure message="Attempt 3 of operation 310 got 201 while the key store was out: the route failed open." type="violated">&#xA;  Attempt 3 of operation 310 got 201 while the key store was out: the route failed open.&#xA;  expected  503 idempotency_store_unavailable, and nothing executed&#xA;  seen      201 and order 77&#xA;  key       3f1c9a52-7b1e-4c58-9a0d-2f6f3f0f8b11&#xA;  scope     user 7, POST /api/trading/orders&#xA;  operations, in ms since the first was sent, 5.99 s into the run (● part of the violation):&#xA;      op  try  client  replica       sent       done  answer                         request&#xA;     310    1       4        1      0.000  2000.000+  no answer (timeout)            POST /api/trading/orders order A&#xA;     310    2       4        2   2110.200          –  not sent (connection refused)  POST /api/trading/orders order A&#xA;  ●  310    3       4        1   2410.000   2416.000  201 executed                   POST /api/trading/orders order A&#xA;     310    4       4        1  14210.000  14213.000  503 key store down             POST /api/trading/orders order A&#xA;  fault     #1 path-hang on key store of every replica, from 10.000 ms until 3013.000 ms&#xA;  fault     #2 path-cut on key store of replica 1, from 10010.000 ms, never healed&#xA;  rows of paper_orders:&#xA;    id  user_id&#xA;    77  7&#xA;&#xA;reproduce: idemstorm run store-outage --seed 7&#xA;</failure>
    </testcase>
  </testsuite>
</testsuites>
