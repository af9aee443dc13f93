#!/bin/sh
# The driver in a closed loop, with its whole history being written, against that of release d939adb, vegeta, k6 and wrk with as many workers, on the same trivial handler: requests
# a second, processor time a request of the generator and of the handler, the paired ratios, and the noise floor of each generator
# against itself. Every answer is looked up in the driver's history before a run counts. It takes five minutes.
#
#   cmd/bench/driver.sh [-rounds N] [-clients N] [-length 3s]
#   PEERS='vegeta wrk' cmd/bench/driver.sh -rounds 6 -length 2s    only these two, in under two minutes
#   PEERS='routes vegeta wrk' cmd/bench/driver.sh                   also the driver with four routes, tokens and prepared ids
#
# vegeta writes its results to a file, as the driver does; k6 and wrk keep sums only. The processor time of a generator is that of its whole process:
# planning is in the driver's, reading a script in k6's. `driver drive -profile FILE` shows where the driver's goes.
set -eu
cd "$(dirname "$0")/../.."
PEERS=${PEERS:-release vegeta k6 wrk}
. cmd/bench/peers.sh
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT INT TERM
go build -trimpath -o "$work/driver" ./cmd/bench/driver
release=
if wanted release; then
    release=$peers/driver-d939adb
fi
if [ -n "$release" ] && [ ! -x "$release" ]; then
    mkdir "$work/source"
    git archive d939adb | tar -x -C "$work/source"
    (cd "$work/source" && go build -trimpath -o "$release" ./docs/bench/driver)
fi
"$work/driver" closed -peers "$peers" -only "$PEERS" -release "$release" "$@"
