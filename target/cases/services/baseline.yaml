# The verdict of idemstorm test for each line of services.yaml, with the checks that must fail.
# If the defaults do not show check@stage, that stage must show it alone. See README.md.
# make mistakes compares it, and make mistakes RENEW=1 writes it.
gifts: passed
gifts-key-ignored-for-gifts: failed at-most-once replay-fidelity
gifts-retry-charges-again: failed at-most-once
gifts-stock-read-then-written: failed acked-durable@race serializable
late-commit-not-awaited: failed acked-durable
queue: passed
queue-job-not-locked: failed at-most-once@explore serializable
shop: passed
shop-answer-saved-after-commit: failed acked-durable at-most-once replay-fidelity@stalled-worker zombie-fenced@stalled-worker
shop-answer-saved-before-work: failed acked-durable
shop-body-ignored: failed answer-corrected answer-mismatch mismatch-rejected
shop-charged-before-claim: failed at-most-once
shop-check-then-insert: failed acked-durable at-most-once replay-fidelity
shop-duplicate-gets-500: failed answer-in_flight someone-succeeds
shop-duplicate-told-sold-out: failed answer-in_flight executed-not-refused
shop-error-kept: failed recovers
shop-in-progress-for-ever: failed recovers
shop-key-cut: failed answer-similar_key
shop-key-deleted-on-error: failed acked-durable at-most-once
shop-key-expires-too-soon: failed acked-durable@in-flight at-most-once replay-fidelity@in-flight
shop-key-in-lower-case: failed answer-similar_key
shop-late-worker-commits: failed acked-durable at-most-once replay-fidelity@stalled-worker zombie-fenced@stalled-worker
shop-lock-in-memory: failed acked-durable at-most-once replay-fidelity
shop-missing-key-is-a-key: failed answer-missing_key
shop-new-charge-for-each-attempt: failed at-most-once
shop-owner-forgotten: failed answer-other_user
shop-path-ignored: failed acked-durable answer-other_request
shop-quantity-ignored: failed answer-mismatch mismatch-rejected
shop-query-ignored: failed acked-durable answer-other_request
shop-refusal-kept-although-corrected: failed answer-corrected
shop-replay-is-200: failed answer-replay answer-respelled replay-fidelity
shop-replay-is-a-string: failed answer-after_4xx answer-replay answer-respelled replay-fidelity
shop-replay-without-content-type: failed answer-replay answer-respelled replay-fidelity
shop-replay-without-location: failed answer-replay answer-respelled replay-fidelity
shop-spelling-matters: failed answer-respelled
shop-upsert-always-wins: failed acked-durable at-most-once replay-fidelity
tickets: passed
tickets-answer-after-commit: failed acked-durable at-most-once
tickets-answer-not-read-again: failed acked-durable at-most-once
tickets-charged-unless-marked: failed at-most-once
tickets-claim-overwritten: failed acked-durable at-most-once
tickets-done-before-work: failed acked-durable
tickets-expiry-set-later: failed recovers
tickets-fails-open: failed acked-durable at-most-once
tickets-get-then-set: failed acked-durable at-most-once
tickets-lock-before-commit: failed acked-durable at-most-once
tickets-lock-of-another: failed acked-durable at-most-once
tickets-lock-outlived: failed acked-durable at-most-once
tickets-new-key-for-charge: failed at-most-once
wallet: passed
wallet-answer-saved-after-commit: failed acked-durable at-most-once
wallet-balance-read-then-written: failed acked-durable@race serializable
wallet-body-ignored: failed answer-corrected answer-mismatch mismatch-rejected
wallet-check-then-insert: failed acked-durable at-most-once replay-fidelity
wallet-claim-without-unique: failed acked-durable at-most-once executed-not-refused@explore replay-fidelity
wallet-commit-error-ignored: failed acked-durable
wallet-debit-before-claim: failed at-most-once
wallet-debit-outside-transaction: failed at-most-once
wallet-duplicate-gets-500: failed answer-in_flight someone-succeeds
wallet-duplicate-gets-503: failed someone-succeeds
wallet-duplicate-told-insufficient-fund: failed answer-in_flight executed-not-refused
wallet-error-kept: failed recovers
wallet-key-cut: failed answer-similar_key
wallet-key-in-lower-case: failed answer-similar_key
wallet-lock-in-memory: failed acked-durable at-most-once replay-fidelity
wallet-owner-forgotten: failed answer-other_user
wallet-path-ignored: failed acked-durable answer-other_request
wallet-payee-ignored: failed answer-mismatch mismatch-rejected
wallet-replay-is-200: failed answer-replay answer-respelled replay-fidelity
wallet-replay-is-a-string: failed answer-after_4xx answer-replay answer-respelled replay-fidelity
wallet-replay-without-content-type: failed answer-replay answer-respelled replay-fidelity
wallet-replay-without-location: failed answer-replay answer-respelled replay-fidelity
wallet-spelling-matters: failed answer-respelled
wallet-tenant-ignored: failed acked-durable answer-other_request
wallet-unlocked-before-commit: failed acked-durable at-most-once replay-fidelity
