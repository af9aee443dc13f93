<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="idemstorm" tests="21" failures="2" errors="2" skipped="0" time="24.642">
  <testsuite name="duplicate-key-race" tests="7" failures="2" errors="0" skipped="0" time="8.214" timestamp="2026-03-14T15:09:26">
    <properties>
      <property name="seed" value="42"></property>
      <property name="reproduce" value="idemstorm run duplicate-key-race --variant select-then-insert --seed 42 --replicas 2 --out /tmp/idemstorm-42"></property>
      <property name="subject" value="bundled server, variant select-then-insert, 2 replicas, PostgreSQL 15.10"></property>
      <property name="tool" value="idemstorm v0.1.0 (8cf53d1)"></property>
      <property name="exit" value="1"></property>
    </properties>
    <testcase name="validity of the run" classname="idemstorm.duplicate-key-race" time="8.214"></testcase>
    <testcase name="at-most-once" classname="idemstorm.duplicate-key-race" time="0.000">
      <failure message="Key 3f1c9a52-7b1e-4c58-9a0d-2f6f3f0f8b11 of user 7 on POST /api/trading/orders was executed 2 times: orders 9041 and 9042." type="violated">&#xA;  Key 3f1c9a52-7b1e-4c58-9a0d-2f6f3f0f8b11 of user 7 on POST /api/trading/orders was executed 2 times: orders 9041 and&#xA;  9042.&#xA;  expected  at most 1 execution&#xA;  seen      2 executions&#xA;  key       3f1c9a52-7b1e-4c58-9a0d-2f6f3f0f8b11&#xA;  scope     user 7, POST /api/trading/orders&#xA;  operations, in ms since the first was sent, 1.20 s into the run (● part of the violation):&#xA;     op  try  client  replica     sent     done  answer                      request&#xA;  ●  17    1       0        1    0.000    8.630  201 executed                POST /api/trading/orders order A&#xA;  ●  18    1       1        2    0.020    9.090  201 executed                POST /api/trading/orders order A&#xA;     19    1       2        1    0.040   5.040+  no answer (client hung up)  POST /api/trading/orders order A&#xA;  ●  19    2       2        2  505.090  506.890  201 replayed                POST /api/trading/orders order A&#xA;  rows of paper_orders:&#xA;    id    created_at                idem_key                              quantity  symbol  user_id&#xA;    9041  2026-03-14T15:09:27.509Z  3f1c9a52-7b1e-4c58-9a0d-2f6f3f0f8b11  3         SPY     7&#xA;    9042  2026-03-14T15:09:27.510Z  3f1c9a52-7b1e-4c58-9a0d-2f6f3f0f8b11  3         SPY     7&#xA;  rows of idempotency_keys:&#xA;    id   response_code  status&#xA;    311  201            completed&#xA;&#xA;  Key b7d1a8ce-0000-4000-8000-000000000002 executed twice for user 9.&#xA;  expected  at most 1 execution&#xA;  seen      2 executions&#xA;  key       b7d1a8ce-0000-4000-8000-000000000002&#xA;  scope     user 7, POST /api/trading/orders&#xA;&#xA;reproduce: idemstorm run duplicate-key-race --variant select-then-insert --seed 42 --replicas 2 --out \&#xA;             /tmp/idemstorm-42&#xA;</failure>
    </testcase>
    <testcase name="order-audit-match" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="acked-durable" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="replay-fidelity" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="legal-transitions" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="money-conserved" classname="idemstorm.duplicate-key-race" time="0.000">
      <failure message="Account 7 holds 2,100.00 less than its orders that were acknowledged once account for." type="violated">&#xA;  Account 7 holds 2,100.00 less than its orders that were acknowledged once account for.&#xA;  expected  cash 997,900.00&#xA;  seen      cash 995,800.00&#xA;  scope     user 7&#xA;  rows of accounts:&#xA;    id  cash_balance&#xA;    7   995800.00&#xA;&#xA;reproduce: idemstorm run duplicate-key-race --variant select-then-insert --seed 42 --replicas 2 --out \&#xA;             /tmp/idemstorm-42&#xA;</failure>
    </testcase>
  </testsuite>
  <testsuite name="duplicate-key-race" tests="7" failures="0" errors="0" skipped="0" time="8.214" timestamp="2026-03-14T15:09:26">
    <properties>
      <property name="seed" value="42"></property>
      <property name="reproduce" value="idemstorm run duplicate-key-race --seed 42 --replicas 2"></property>
      <property name="subject" value="bundled server, 2 replicas, PostgreSQL 15.10"></property>
      <property name="tool" value="idemstorm v0.1.0 (8cf53d1)"></property>
      <property name="exit" value="0"></property>
    </properties>
    <testcase name="validity of the run" classname="idemstorm.duplicate-key-race" time="8.214"></testcase>
    <testcase name="at-most-once" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="order-audit-match" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="acked-durable" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="replay-fidelity" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="legal-transitions" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="money-conserved" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
  </testsuite>
  <testsuite name="duplicate-key-race" tests="7" failures="0" errors="2" skipped="0" time="8.214" timestamp="2026-03-14T15:09:26">
    <properties>
      <property name="seed" value="42"></property>
      <property name="reproduce" value="idemstorm run duplicate-key-race --seed 42 --replicas 2"></property>
      <property name="subject" value="bundled server, 2 replicas, PostgreSQL 15.10"></property>
      <property name="tool" value="idemstorm v0.1.0 (8cf53d1)"></property>
      <property name="exit" value="5"></property>
    </properties>
    <testcase name="validity of the run" classname="idemstorm.duplicate-key-race" time="8.214">
      <error message="the generator sent 3.1 % of the requests more than 10 ms late: response times are not to be trusted" type="inconclusive">the generator sent 3.1 % of the requests more than 10 ms late: response times are not to be trusted</error>
    </testcase>
    <testcase name="at-most-once" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="order-audit-match" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="acked-durable" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="replay-fidelity" classname="idemstorm.duplicate-key-race" time="0.000">
      <error message="the run produced no replay" type="inconclusive"></error>
    </testcase>
    <testcase name="legal-transitions" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
    <testcase name="money-conserved" classname="idemstorm.duplicate-key-race" time="0.000"></testcase>
  </testsuite>
</testsuites>
