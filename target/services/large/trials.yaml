# The large shop, correct and with each mistake: make large
services:
  - {target: large.yaml, explore: true, crash_points: [kill-server, cut-after]}

  # Races
  - {target: large.yaml, env: {BUG: progress-read-before-lock}, explore: true, expect: at-most-once}
  - {target: large.yaml, env: {BUG: unlocked-before-points}, explore: true, expect: at-most-once}
  - {target: large.yaml, env: {BUG: duplicate-repairs-shipment}, explore: true, expect: at-most-once}

  # Crashes
  - {target: large.yaml, env: {BUG: progress-saved-after-payment}, crash_points: [kill-server], expect: at-most-once}
  - {target: large.yaml, env: {BUG: progress-saved-before-stock}, crash_points: [kill-server], expect: acked-durable}
  - {target: large.yaml, env: {BUG: progress-deleted-on-error}, crash_points: [cut-after], expect: at-most-once}
