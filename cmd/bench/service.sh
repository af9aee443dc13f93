#!/bin/bash
# Checks that bench claim --target tells the truth, on scratch copies of the framework examples. It fails if a bar is missed.
#
#   attribution  A trigger delays the claim of the Django and the Express example by 5 ms. That statement must get them, within 1 ms.
#   gate         Express against itself may end with another exit code than 0 in 1 of 20 runs. A copy that holds its answers back, so
#                that its first requests take 20 % more, must end with exit code 4 in 9 of 10. The runs so far calibrate the delay.
#
# Usage: cmd/bench/service.sh IDEMSTORM [attribution|gate]       TIME=2m REGRESSIONS=10 RATE=0 (fits the rate to the machine)
set -euo pipefail
idemstorm=$(realpath "$1") part=${2:-both} regressions=${REGRESSIONS:-10}
cd "$(dirname "$0")/../.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/debian"
ln -s /usr/bin/python3 "$work/debian" # Debian's Python has Django
export PATH="$work/debian:$PATH" PYTHONDONTWRITEBYTECODE=1
cp -r target/samples/frameworks/{django,express} "$work"
cd "$work"
(cd express && rm -rf node_modules && npm ci --silent --no-audit --no-fund --ignore-scripts)
missed=0

measure() { # TARGET BASELINE FLAG… -> exit code
	rm -rf out
	"$idemstorm" bench claim --target "$1/idemstorm.yaml" --baseline "$2/idemstorm.yaml" --rate "${RATE:-0}" --out out "${@:3}" >log 2>&1 && code=0 || code=$?
	if [[ $code != [045] ]]; then cat log >&2 && exit 1; fi
}

result() { # JavaScript with the variables target and baseline
	node -p "const [target, baseline] = require('./out/bench.json').service.targets, p50 = (t) => t.quantiles[0].value_ns / 1e6; $1"
}

delay() { # TABLE. pg_sleep alone would wake up late.
	cat <<-SQL
		CREATE FUNCTION planted() RETURNS trigger LANGUAGE plpgsql AS \$\$
		DECLARE until timestamptz := clock_timestamp() + interval '5 ms';
		BEGIN PERFORM pg_sleep(0.004); WHILE clock_timestamp() < until LOOP END LOOP; RETURN NEW; END \$\$;
		CREATE TRIGGER planted BEFORE INSERT ON $1 FOR EACH ROW EXECUTE FUNCTION planted();
	SQL
}

if [ "$part" != gate ]; then
	cp -r express express-delayed
	delay payments >>express-delayed/schema.sql
	cp -r django django-delayed
	cat >django-delayed/payments/migrations/0002_planted.py <<-PYTHON
		from django.db import migrations
		class Migration(migrations.Migration):
		    dependencies = [("payments", "0001_initial")]
		    operations = [migrations.RunSQL(["""$(delay payments_payment)"""])]
	PYTHON
	for example in django express; do
		measure "$example-delayed" "$example" --time 80s
		line=$(result "
			const before = baseline.traces[0].statements
			const changes = target.traces[0].statements.map((s) => ({ ...s, by: p50(s.times) - p50(before.find((b) => b.text === s.text).times) }))
			const claim = changes.find((s) => s.claim), other = Math.max(...changes.filter((s) => !s.claim).map((s) => Math.abs(s.by)))
			const met = claim.text.startsWith('insert') && Math.abs(claim.by - 5) <= 1 && other <= 1;
			\`claim +\${claim.by.toFixed(2)} ms, other statements at most \${other.toFixed(2)} ms: \${met ? 'met' : 'MISSED'}\`")
		echo "$example: $line"
		[[ $line == *met ]] || missed=1
	done
fi

if [ "$part" != attribution ]; then
	accused=0 found=0
	cp -r express slower
	gate() { # TARGET
		measure "$1" express --only latency --time "${TIME:-2m}"
		echo "$1: exit $code; load $(cut -d' ' -f1 /proc/loadavg);$(sed -En '/against baseline/,$s/^(first request|replay) +/ \1 /p' log | tr -s ' ' | paste -sd';')"
	}
	planted=0.3 all_planted=0 all_changes=0 # shares of the handler's time, and logarithms of ratios
	slower() {
		# The delay is a share of the time so far, so that it stays 20 % when the load of the machine changes. Timers count whole milliseconds.
		sed "/^app.use(express.json())/i app.use((req, res, next) => { const began = performance.now(), end = res.end.bind(res); res.end = (...all) => { \\
			const ms = Math.floor($planted * (performance.now() - began) + Math.random()); ms ? setTimeout(end, ms, ...all) : end(...all) }; next() })" \
			express/server.js >slower/server.js
		gate slower
		read -r all_planted all_changes planted < <(result "
			const log = (m) => m.latency[0].rounds.reduce((sum, r, _, all) => sum + Math.log(r.typical_ns) / all.length, 0)
			const planted = $all_planted + $planted, changes = $all_changes + log(target) - log(baseline);
			[planted, changes, (Math.log(1.2) * planted) / Math.max(changes, 0.05)].join(' ')")
	}
	echo -n "not counted, " && slower
	first_change=$all_changes
	for _ in $(seq "$regressions"); do
		for _ in 1 2; do
			gate express
			accused=$((accused + (code != 0)))
		done
		slower
		found=$((found + (code == 4)))
	done
	mean=$(result "(100 * Math.expm1(($all_changes - $first_change) / $regressions)).toFixed(0)")
	echo "against itself: $accused of $((2 * regressions)) runs did not pass; $mean % slower on average: $found of $regressions runs failed"
	((20 * accused <= 2 * regressions && 10 * found >= 9 * regressions)) || missed=1
fi
exit $missed
