#!/bin/sh
# Which mistakes of a small service does k6 find, which ones does a look at the rows after the same load, and which ones does Idemstorm? Prints the table
# of cmd/bench/results/comparison.md.
set -eu
cd "$(dirname "$0")/../.."
. cmd/bench/peers.sh >&2
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT INT TERM
cp -r target/cases/services/wallet "$work"
go build -o "$work/wallet/wallet" ./target/cases/services/wallet
go build -o "$work/idemstorm" ./cmd/idemstorm
go build -o "$work/neighbours" ./cmd/bench/neighbours
chmod -R a+rX "$work"
"$work/neighbours" "$work/idemstorm" "$peers/k6" "$work/wallet"
