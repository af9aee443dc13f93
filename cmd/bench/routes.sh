#!/bin/bash
# Runs idemstorm test --record on a correct Express service with some numbers of routes, and compares each with the first.
# It fails unless all routes pass. Use idle cores, on Linux.
#
#   wall, cpu  seconds, with the suite of one request for each route; cpu is user and system time, with PostgreSQL and the service
#   memory     the highest sum of all these processes (PSS, in MB), sampled every two seconds
#
# Usage: cmd/bench/routes.sh IDEMSTORM [ROUTES…]       The default is 10 100.
set -euo pipefail
export LC_ALL=C NO_COLOR=1
idemstorm=$(realpath "$1") counts=("${@:2}")
[ $# -gt 1 ] || counts=(10 100)
cd "$(dirname "$0")/../.."
. cmd/bench/memory.sh
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/api"
cp cmd/bench/testdata/routes/* target/samples/frameworks/express/package*.json "$work/api"
cd "$work/api"
npm ci --silent --no-audit --no-fund --ignore-scripts

printf '%6s %8s %8s %7s %12s\n' routes wall cpu memory 'wall / first'
for ROUTES in "${counts[@]}"; do
	export ROUTES
	rm -rf idemstorm.yaml "$work/out"
	node routes.js schema >schema.sql
	(TIMEFORMAT='%R %U %S' && time "$idemstorm" test --out "$work/out" --downloads=false --schema schema.sql \
		--record 'node routes.js suite' -- node routes.js serve </dev/null >"$work/log" 2>&1) 2>"$work/time" &
	peak=$(peak_memory $!)
	if ! wait $! || ! grep -q "$ROUTES routes passed" "$work/log"; then cat "$work/log" >&2 && exit 1; fi
	read -r wall user system <"$work/time"
	awk "BEGIN { printf \"%6d %8.1f %8.1f %7d %12.1f\\n\", $ROUTES, $wall, $user + $system, $peak, $wall / ${first:=$wall} }"
done
