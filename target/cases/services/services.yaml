# Each mistake, with the scenario that shows it and the invariant that a person would name. Without expect the service is right.
#
#   idemstorm zoo run --list target/cases/services/services.yaml
services:
  - {target: wallet/wallet.yaml, scenario: [race, answers], explore: true}
  - {target: wallet/queue.yaml, scenario: race}
  - {target: shop/shop.yaml, scenario: [race, answers, in-flight]}
  - {target: shop/gifts.yaml, scenario: race}
  - {target: tickets/tickets.yaml, scenario: [redis-outage, redis-forgets, lock-expires, provider-times-out], explore: true, crash_points: [kill-server]}

  # Who gets the key
  - {target: wallet/wallet.yaml, env: {BUG: check-then-insert}, scenario: race, expect: at-most-once}
  - {target: shop/shop.yaml, env: {BUG: check-then-insert}, scenario: race, expect: at-most-once}
  - {target: wallet/wallet.yaml, env: {BUG: lock-in-memory}, scenario: race, expect: at-most-once}
  - {target: shop/shop.yaml, env: {BUG: lock-in-memory}, scenario: race, expect: at-most-once}
  - {target: wallet/wallet.yaml, env: {BUG: claim-without-unique}, explore: true, expect: at-most-once}
  - {target: wallet/wallet.yaml, env: {BUG: unlocked-before-commit}, explore: true, expect: at-most-once}
  - {target: shop/shop.yaml, env: {BUG: upsert-always-wins}, scenario: race, expect: at-most-once}
  - {target: shop/shop.yaml, env: {BUG: in-progress-for-ever}, crash_points: [kill-server], expect: recovers}
  - {target: shop/shop.yaml, env: {BUG: late-worker-commits}, scenario: stalled-worker, expect: at-most-once}
  - {target: shop/shop.yaml, env: {BUG: key-expires-too-soon}, scenario: late-retry.yaml, expect: at-most-once}
  - {target: shop/gifts.yaml, env: {BUG: key-ignored-for-gifts}, scenario: race, expect: at-most-once}

  # What belongs together
  - {target: wallet/wallet.yaml, env: {BUG: answer-saved-after-commit}, crash_points: [kill-server], expect: at-most-once}
  - {target: shop/shop.yaml, env: {BUG: answer-saved-after-commit}, crash_points: [kill-server], expect: at-most-once}
  - {target: wallet/wallet.yaml, env: {BUG: commit-error-ignored}, crash_points: [cut-before], expect: acked-durable}
  - {target: shop/late.yaml, env: {BUG: commit-not-awaited}, crash_points: ["40001"], expect: acked-durable}
  - {target: shop/shop.yaml, env: {BUG: answer-saved-before-work}, crash_points: ["40001"], expect: acked-durable}
  - {target: shop/shop.yaml, env: {BUG: key-deleted-on-error}, crash_points: [cut-after], expect: at-most-once}
  - {target: wallet/wallet.yaml, env: {BUG: balance-read-then-written}, scenario: race, expect: acked-durable}
  - {target: shop/gifts.yaml, env: {BUG: stock-read-then-written}, scenario: race, expect: acked-durable}
  - {target: wallet/wallet.yaml, env: {BUG: debit-before-claim}, scenario: race, explore: true, expect: at-most-once}
  - {target: wallet/wallet.yaml, env: {BUG: debit-outside-transaction}, explore: true, expect: at-most-once}
  - {target: wallet/queue.yaml, env: {BUG: job-not-locked}, scenario: storm, explore: true, expect: at-most-once}

  # Charges
  - {target: shop/shop.yaml, env: {BUG: new-charge-for-each-attempt}, scenario: errors, expect: at-most-once}
  - {target: shop/shop.yaml, env: {BUG: charged-before-claim}, scenario: race, expect: at-most-once}
  - {target: shop/gifts.yaml, env: {BUG: retry-charges-again}, scenario: race, expect: at-most-once}

  # What a duplicate is told
  - {target: wallet/wallet.yaml, env: {BUG: duplicate-told-insufficient-fund}, scenario: race, explore: true, expect: executed-not-refused}
  - {target: shop/shop.yaml, env: {BUG: duplicate-told-sold-out}, scenario: race, expect: executed-not-refused}
  - {target: wallet/wallet.yaml, env: {BUG: duplicate-gets-500}, scenario: race, expect: someone-succeeds}
  - {target: shop/shop.yaml, env: {BUG: duplicate-gets-500}, scenario: race, expect: someone-succeeds}
  - {target: wallet/wallet.yaml, env: {BUG: duplicate-gets-503}, scenario: race, expect: someone-succeeds}
  - {target: wallet/wallet.yaml, env: {BUG: error-kept}, crash_points: ["40001"], expect: recovers}
  - {target: shop/shop.yaml, env: {BUG: error-kept}, crash_points: ["40001"], expect: recovers}
  - {target: shop/shop.yaml, env: {BUG: refusal-kept-although-corrected}, scenario: answers, expect: answer-corrected}

  # Which requests are the same
  - {target: wallet/wallet.yaml, env: {BUG: key-cut}, scenario: answers, expect: answer-similar_key}
  - {target: shop/shop.yaml, env: {BUG: key-cut}, scenario: answers, expect: answer-similar_key}
  - {target: wallet/wallet.yaml, env: {BUG: key-in-lower-case}, scenario: answers, expect: answer-similar_key}
  - {target: shop/shop.yaml, env: {BUG: key-in-lower-case}, scenario: answers, expect: answer-similar_key}
  - {target: wallet/wallet.yaml, env: {BUG: owner-forgotten}, scenario: answers, expect: answer-other_user}
  - {target: shop/shop.yaml, env: {BUG: owner-forgotten}, scenario: answers, expect: answer-other_user}
  - {target: wallet/wallet.yaml, env: {BUG: body-ignored}, scenario: answers, expect: answer-mismatch}
  - {target: shop/shop.yaml, env: {BUG: body-ignored}, scenario: answers, expect: answer-mismatch}
  - {target: wallet/wallet.yaml, env: {BUG: payee-ignored}, scenario: answers, expect: answer-mismatch}
  - {target: shop/shop.yaml, env: {BUG: quantity-ignored}, scenario: answers, expect: answer-mismatch}
  - {target: wallet/wallet.yaml, env: {BUG: path-ignored}, scenario: answers, expect: answer-other_request}
  - {target: shop/shop.yaml, env: {BUG: path-ignored}, scenario: answers, expect: answer-other_request}
  - {target: shop/shop.yaml, env: {BUG: query-ignored}, scenario: answers, expect: answer-other_request}
  - {target: wallet/wallet.yaml, env: {BUG: tenant-ignored}, scenario: answers, expect: answer-other_request}
  - {target: wallet/wallet.yaml, env: {BUG: spelling-matters}, scenario: answers, expect: answer-respelled}
  - {target: shop/shop.yaml, env: {BUG: spelling-matters}, scenario: answers, expect: answer-respelled}
  - {target: shop/shop.yaml, env: {BUG: missing-key-is-a-key}, scenario: answers, expect: answer-missing_key}

  # How an answer is kept
  - {target: wallet/wallet.yaml, env: {BUG: replay-without-location}, scenario: answers, expect: replay-fidelity}
  - {target: shop/shop.yaml, env: {BUG: replay-without-location}, scenario: answers, expect: replay-fidelity}
  - {target: wallet/wallet.yaml, env: {BUG: replay-without-content-type}, scenario: answers, expect: replay-fidelity}
  - {target: shop/shop.yaml, env: {BUG: replay-without-content-type}, scenario: answers, expect: replay-fidelity}
  - {target: wallet/wallet.yaml, env: {BUG: replay-is-200}, scenario: answers, expect: replay-fidelity}
  - {target: shop/shop.yaml, env: {BUG: replay-is-200}, scenario: answers, expect: replay-fidelity}
  - {target: wallet/wallet.yaml, env: {BUG: replay-is-a-string}, scenario: answers, expect: replay-fidelity}
  - {target: shop/shop.yaml, env: {BUG: replay-is-a-string}, scenario: answers, expect: replay-fidelity}

  # Locks in Redis, and calls to a payment provider
  - {target: tickets/tickets.yaml, env: {BUG: get-then-set}, explore: true, expect: at-most-once, because: "jcagarcia/grape-idempotency#3: two requests look for the key at the same time, and both find nothing"}
  - {target: tickets/tickets.yaml, env: {BUG: claim-overwritten}, scenario: race, expect: at-most-once, because: "idempot-dev/idempot-js#182: the claim of the second request overwrites that of the first"}
  - {target: tickets/tickets.yaml, env: {BUG: expiry-set-later}, crash_points: [cut-after], expect: recovers, because: "laravel/horizon#1738: SETNX and EXPIRE are two commands; after a crash between them the lock stays for ever"}
  - {target: tickets/tickets.yaml, env: {BUG: lock-outlived}, scenario: lock-expires, explore: true, expect: at-most-once, because: "KanishJebaMathewM/Truxify#14889: the transfer takes longer than its lock lives, and is made twice"}
  - {target: tickets/tickets.yaml, env: {BUG: lock-of-another}, scenario: race, expect: at-most-once, because: "errorception/redis-lock#29: whoever unlocks deletes the lock, whose-ever it is"}
  - {target: tickets/tickets.yaml, env: {BUG: answer-not-read-again}, explore: true, expect: at-most-once, because: "KanishJebaMathewM/Truxify#6898: after it has waited for the lock, a request does not look for an answer again"}
  - {target: tickets/tickets.yaml, env: {BUG: fails-open}, scenario: redis-outage, expect: at-most-once, because: "Dev1822/paySphere#1919: without Redis, requests go on without a claim"}
  - {target: tickets/tickets.yaml, env: {BUG: done-before-work}, crash_points: ["40001"], expect: acked-durable, because: "langfuse/langfuse#15463: an event is marked as processed before it is, and is lost if that fails"}
  - {target: tickets/tickets.yaml, env: {BUG: lock-before-commit}, explore: true, expect: at-most-once, because: "TEAM-BEAT/BEAT-SERVER#601: the lock is released before the transaction commits"}
  - {target: tickets/tickets.yaml, env: {BUG: answer-after-commit}, scenario: redis-forgets, crash_points: [kill-server], expect: at-most-once, because: "kitokoh/leopardo-hr#6557: a crash between the commit and the cached answer lets a retry execute again"}
  - {target: tickets/tickets.yaml, env: {BUG: new-key-for-charge}, scenario: provider-times-out, crash_points: [cut-after], expect: at-most-once, because: "tempoxyz/pympp#155: each attempt sends the provider another key"}
  - {target: tickets/tickets.yaml, env: {BUG: charged-unless-marked}, explore: true, expect: at-most-once, because: "KanishJebaMathewM/Truxify#4524: the order says whether it was paid, and two requests read that at the same time"}

  # The check always judges queries of the user, so it needs a file that has some. make mistakes leaves these out.
  - {target: wallet/evidence.yaml, scenario: race}
  - {target: wallet/evidence.yaml, env: {BUG: balance-read-then-written}, scenario: race, expect: always}
  - {target: wallet/evidence.yaml, env: {BUG: debit-outside-transaction}, explore: true, expect: always}
