# The true causes of each mistake in target/cases/services, as regular expressions; model-labelled from the code of the mistakes.
# The first is the mistake itself. The others are further faults that the same code has.

# Nothing stops a second request
wallet-check-then-insert: ['^Both requests found nothing in idempotency_keys .* Claim the key first']
shop-check-then-insert: ['^Both requests found nothing in idempotency_keys .* Claim the key first']
wallet-lock-in-memory: ['^Both requests found nothing in idempotency_keys .* Claim the key first']
shop-lock-in-memory: ['^Both requests found nothing in idempotency_keys .* Claim the key first']
wallet-claim-without-unique: ['into request_log .* No unique index refused']
wallet-unlocked-before-commit: ['released its lock before it committed .* Release the lock only after']
tickets-lock-before-commit: ['released its lock before it committed .* Release the lock only after', '^A key expired .* unique index']
shop-upsert-always-wins: ['found nothing in idempotency_keys .* An upsert returns a row to every request']
gifts-key-ignored-for-gifts: ['committed the same writes.* does not recognise this duplicate', '^The request was repeated after its answer']
queue-job-not-locked: ['DELETE of jobs changed no row.* Lock the row before the work', 'Both requests read .* jobs']

# Claims and their lifetimes
shop-in-progress-for-ever: ['Done before the fault: step 1 \(INSERT idempotency_keys\).* The claim stayed, and no retry took it over']
shop-late-worker-commits: ['commits after another one took over']
shop-key-expires-too-soon: ['the key was saved, and then forgotten']

# What belongs together
wallet-answer-saved-after-commit: ['Not done: step \d+ \(\w+ idempotency_keys\).* repeated the part that was done. Commit the writes to the database in one']
shop-answer-saved-after-commit: ['Not done: step \d+ \(\w+ idempotency_keys\).* repeated the part that was done. Commit the writes to the database in one']
wallet-commit-error-ignored: ['answered before these writes were committed, or ignored their error']
late-commit-not-awaited: ['answered before these writes were committed, or ignored their error']
shop-answer-saved-before-work: ['UPDATE idempotency_keys\).* (Not done|Missing at the end): .* found the saved part']
shop-key-deleted-on-error: ['deleted the key after the error']
wallet-balance-read-then-written: ['is read, changed in the program and written back']
gifts-stock-read-then-written: ['is read, changed in the program and written back']
wallet-debit-before-claim: ['^The request was repeated after its answer.* did this work again. Check for a duplicate first']
wallet-debit-outside-transaction: ['\(UPDATE accounts\) on another connection. That stayed after the rollback']

# Charges
shop-new-charge-for-each-attempt: ['made the call again.* the same idempotency key', 'made the call more than once']
tickets-new-key-for-charge: ['Give each attempt the same idempotency key']
shop-charged-before-claim: ['found the key taken in idempotency_keys, but it committed step \d+ \(POST /v1/charges.* Claim the key first']
gifts-retry-charges-again: ['repeated the call itself']

# What a duplicate is told
wallet-duplicate-told-insufficient-fund: ['^A unique index of idempotency_keys refused .* answered 400. Catch this error']
shop-duplicate-told-sold-out: ['^A unique index of idempotency_keys refused .* answered 400. Catch this error']
wallet-duplicate-gets-500: ['^A unique index of idempotency_keys refused .* answered 500. Catch this error']
shop-duplicate-gets-500: ['^A unique index of idempotency_keys refused .* answered 500. Catch this error']
wallet-duplicate-gets-503: ['did not get the lock, and was then answered 503']
wallet-error-kept: ['has kept the failure']
shop-error-kept: ['has kept the failure']
shop-refusal-kept-although-corrected: ['got the refusal of the first one again']

# Which requests are the same
wallet-key-cut: ['^Only the (last|middle).* character of the key is different, and the service treated both keys as one']
shop-key-cut: ['^Only the (last|middle).* character of the key is different, and the service treated both keys as one']
wallet-key-in-lower-case: ['^Only the letter case of the key is different, and the service treated both keys as one']
shop-key-in-lower-case: ['^Only the letter case of the key is different, and the service treated both keys as one']
wallet-owner-forgotten: ['the user is different.* Make the user a part of the unique key']
shop-owner-forgotten: ['the user is different.* Make the user a part of the unique key']
wallet-body-ignored: ['is different, and the service did not refuse the request', 'got the refusal of the first one again']
shop-body-ignored: ['is different, and the service did not refuse the request', 'got the refusal of the first one again']
wallet-payee-ignored: ['^Only payee is different, and the service did not refuse']
shop-quantity-ignored: ['^(Only )?[Qq]uantity is .*, and the service did not refuse', 'got the refusal of the first one again']
wallet-path-ignored: ['^Only the path \S+ is different, and the service treated the request as a duplicate']
shop-path-ignored: ['^Only the path \S+ is different, and the service treated the request as a duplicate']
shop-query-ignored: ['^Only the query \S+ is different, and the service treated the request as a duplicate']
wallet-tenant-ignored: ['^Only the header X-Tenant is different, and the service treated the request as a duplicate']
wallet-spelling-matters: ['treated it as another request. Compare the parsed values']
shop-spelling-matters: ['treated it as another request. Compare the parsed values']
shop-missing-key-is-a-key: ['treated the missing key as a used one']

# How an answer is kept
wallet-replay-without-location: ['differ in their headers']
shop-replay-without-location: ['differ in their headers']
wallet-replay-without-content-type: ['differ in their headers']
shop-replay-without-content-type: ['differ in their headers']
wallet-replay-is-200: ['differ in their status']
shop-replay-is-200: ['differ in their status']
wallet-replay-is-a-string: ['differ in their body']
shop-replay-is-a-string: ['differ in their body']

# Locks in Redis. Most of these services also lack the unique index, so an expired lock is a true cause too
tickets-get-then-set: ['found nothing in lock:.* SET … NX', '^A key expired .* unique index']
tickets-claim-overwritten: ['set lock:.* without NX', '^A key expired .* unique index']
tickets-expiry-set-later: ['stayed without a lifetime']
tickets-lock-outlived: ['^A key expired .* unique index']
tickets-lock-of-another: ['deleted lock:', 'No transaction spans both stores', 'overlap, and nothing stops the second one']
tickets-answer-not-read-again: ['did not look again', '^A key expired .* unique index']
tickets-fails-open: ['Redis .* went on without', '^A key expired .* unique index']
tickets-done-before-work: ['SET answer:.* Mark the key as done only when']
tickets-answer-after-commit: ['No transaction spans both stores', '^A key expired .* unique index']
tickets-charged-unless-marked: ['^Both requests read `false`']
