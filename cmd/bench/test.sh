#!/bin/bash
# Runs idemstorm test with its defaults beside an earlier release, on correct and broken examples. The two
# take turns. Before that, the release explores each example once, to fill its cache of SQL statements.
# It fails if a verdict is wrong. Use idle cores, on Linux with Python 3.
#
#   wall, cpu   seconds; cpu is user and system time, with PostgreSQL and the service
#   starts      of the server or worker itself, with or without a launcher such as npm
#   operations  from test.json; "-" for a release that does not count them
#   memory      the highest sum of all these processes (PSS, in MB), sampled every two seconds
#
# Usage: cmd/bench/test.sh IDEMSTORM [EXAMPLE…]       BASELINE=0092f0d3 (a commit, or a program) ROUNDS=3
# With BASELINE=unsealed, it compares the same program without and with the sealed network. BASELINE=none runs only
# that program. The release must be a2832979 or later. PAD=50000 adds that many files to node_modules.
#
# The default examples are payout (under nest start), bullmq, boxoffice with its 15 recorded routes, and boxoffice-mistake.
# Each run begins without what an earlier one has saved. boxoffice has a file only for the answers to its questions.
# More from a curl line: payout-mistake, net-http, net-http-mistake, express, express-mistake, django, rails, and lock,
# whose claims last 30 s. With a target file: redis and queue (of target/cases/services), and large, redmine and directus (see
# make applications), which take minutes each.
set -euo pipefail
export LC_ALL=C NO_COLOR=1 PYTHONDONTWRITEBYTECODE=1
idemstorm=$(realpath "$1") baseline=${BASELINE:-0092f0d3} rounds=${ROUNDS:-3} examples=("${@:2}")
[ $# -gt 1 ] || examples=(payout bullmq boxoffice boxoffice-mistake)
if [ -f "$baseline" ]; then released=$(realpath "$baseline"); fi
if [ "$baseline" = unsealed ] || [ "$baseline" = none ]; then released=$idemstorm; fi
cd "$(dirname "$0")/../.."
. target/published/applications/install.sh
. cmd/bench/memory.sh
version=$(sed -n 's/^const Version = //p' harness/target/target.go)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
if [ -z "${released:-}" ]; then
	released=$work/released
	mkdir "$work/source"
	git archive "$baseline" | tar -x -C "$work/source"
	(cd "$work/source" && go build -trimpath -o "$released" ./cmd/idemstorm)
fi

curl_line() { # EXAMPLE -> its request, or nothing
	local key="-H 'Idempotency-Key: 1b9d6bcd-bbfd-4b2d-9b5d-ab8dfbbd4bed'"
	case $1 in
	net-http | express | django | rails) echo "curl localhost:3000/payments $key --json '{\"cents\": 500}'" ;;
	payout) echo "curl localhost:3000/payouts $key --json '{\"cents\": 6000}'" ;;
	bullmq | lock) echo "curl localhost:3000/orders $key --json '{\"amount\": 900}'" ;;
	esac
}

# adopting COMMAND… also reaps the servers that outlive their launchers. Otherwise their processor time would be lost.
adopting() {
	python3 -c 'import ctypes, os, sys
PR_SET_CHILD_SUBREAPER = 36
ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
child, ended = os.spawnv(os.P_NOWAIT, sys.argv[1], sys.argv[1:]), 0
while ended != child:
    ended, status = os.wait()
sys.exit(os.waitstatus_to_exitcode(status))' "$@"
}

run() { # EXAMPLE baseline|now [FLAG…]. Each program gets the newest version of target files that it knows.
	local program=$idemstorm version=$version sealed=true schema=(--schema schema.sql) command
	read -ra command <command
	if [ "$2" = baseline ] && [ "$baseline" = unsealed ]; then sealed=false; elif [ "$2" = baseline ]; then program=$released; fi
	[[ $("$program" test --help) == *--strict* ]] || version=5
	[[ $("$program" test --help) == *--listen* ]] || version=4
	[[ $("$program" test --help) == *--thorough* ]] || version=3
	case $1 in
	django) schema=(--migrate '/usr/bin/python3 manage.py migrate') ;;
	rails) schema=(--migrate '/usr/bin/ruby bin/rails db:migrate') ;;
	esac
	rm -f idemstorm.yaml
	if [ -f fields ]; then
		printf 'version: %s\nsealed: %s\n' $version $sealed | cat - fields >idemstorm.yaml
		adopting "$program" test --out "$work/out" "${@:3}"
	else
		adopting "$program" test --out "$work/out" "${@:3}" --curl "$(curl_line "$1")" "${schema[@]}" --sealed=$sealed --allow "$work/starts" -- "${command[@]}"
	fi </dev/null || return # set -e would end the shell before time prints
}

prepare() { # EXAMPLE. Each start leaves a file in a folder that is not the service's.
	local dir=$work/$1 from=target/samples/frameworks/$1 file=idemstorm.yaml command=./service main=''
	[ ! -d "$dir" ] || return 0
	case $1 in
	redis) from=target/cases/services/tickets file=tickets.yaml ;;
	queue) from=target/cases/services/wallet file=queue.yaml ;;
	bullmq) from=target/samples/jobs/node ;;
	boxoffice) from=target/samples/api/boxoffice ;;
	payout) from=cmd/bench/testdata/payout ;;
	lock) from=target/cases/refunds ;;
	large) from=target/cases/services/large file=large.yaml ;;
	redmine | directus) from=target/published/applications/$1 && "install_$1" ;;
	esac
	cp -r "$from" "$dir"
	case $1 in
	redmine) command='ruby ./serve.rb' ;;
	directus) command='node node_modules/@directus/api/dist/cli/run.js start' ;;
	express | large | lock) command='node server.js' main=server.js ;;
	payout) command='npm start' main=src/main.ts ;;
	boxoffice)
		command='npm start' main=src/server.js
		cp cmd/bench/testdata/boxoffice.yaml "$dir/$file"
		;;
	bullmq)
		command='node bullmq.js web' main=bullmq.js
		cp target/samples/jobs/schema.sql "$dir" && echo 'worker: node bullmq.js worker' >"$dir/Procfile"
		;;
	# Debian's Python and Ruby have the frameworks. Other versions may come first in PATH.
	django) command='/usr/bin/python3 manage.py runserver --noreload "$PORT"' ;;
	rails) command='/usr/bin/ruby bin/rails server' ;;
	*) go build -trimpath -o "$dir/service" "./$from" ;;
	esac
	if [ -n "$main" ]; then
		(cd "$dir" && rm -rf node_modules && npm ci --silent --no-audit --no-fund --ignore-scripts)
		echo ";require('fs').mkdtempSync('$work/starts/')" >>"$dir/$main"
	else # a launcher that writes outside the view of files runs each time
		printf '#!/bin/sh\nmktemp -p "%s" >/dev/null\nexec %s\n' "$work/starts" "$command" >"$dir/start"
		chmod +x "$dir/start"
		command=./start
	fi
	echo "$command" >"$dir/command"
	if [ -z "$(curl_line "$1")" ]; then
		command="command: [${command// /, }]"
		sed "s|^start: {.*|start: {$command}|; s|^  command: .*|  $command|; /^version:/d" "$dir/$file" >"$dir/fields"
		echo "allow: [$work/starts]" >>"$dir/fields"
	fi
	for folder in $(seq $((${PAD:-0} / 100))); do
		mkdir -p "$dir/node_modules/pad-$folder" && touch "$dir/node_modules/pad-$folder"/{1..100}.js
	done
}

measure() { # EXAMPLE baseline|now EXIT -> wall, cpu, starts, operations, memory
	local peak code=0 wall user system operations
	if [ "$2 $baseline" = 'baseline none' ]; then echo - - - - - && return; fi
	rm -rf "$work/starts" "$work/out" && mkdir "$work/starts"
	(TIMEFORMAT='%R %U %S' && time run "$1" "$2" >"$work/log" 2>&1) 2>"$work/time" &
	peak=$(peak_memory $!)
	wait $! || code=$?
	if [ "$code" != "$3" ]; then cat "$work/log" >&2 && echo "$1, $2: exit code $code, want $3" >&2 && exit 1; fi
	if [ "$2 $baseline" != 'baseline unsealed' ] && ! grep -q 'Network: sealed' "$work/log"; then cat "$work/log" >&2 && exit 1; fi
	read -r wall user system <"$work/time"
	operations=$(node -p 'require(process.argv[1]).cost?.operations ?? "-"' "$work/out/test.json")
	echo "$wall $(awk "BEGIN { print $user + $system }") $(find "$work/starts" -mindepth 1 | wc -l) $operations $peak"
}

printf '%-18s %-10s %9s %9s %6s\n' example measure baseline now ratio
for example in "${examples[@]}"; do
	case $example in
	payout | net-http | express | django | rails | bullmq | lock | redis | queue | large | redmine | directus | boxoffice) bug='' want=0 ;;
	payout-mistake) bug=unlocked want=1 ;;
	boxoffice-mistake) bug=all want=1 ;;
	net-http-mistake) bug=mutex want=1 ;;
	express-mistake) bug=answers-in-memory want=1 ;;
	*) echo "$example: no such example; see the top of $0" >&2 && exit 2 ;;
	esac
	prepare "${example%-mistake}"
	mkdir -p "$work/starts"
	(
		cd "$work/${example%-mistake}"
		export BUG=$bug FAULTS=$bug CLAIM=30s
		if [ "$baseline" != none ]; then
			run "${example%-mistake}" baseline --only explore --time 20s >/dev/null 2>&1 || true # measure checks the verdict
		fi
		for _ in $(seq "$rounds"); do
			measure "${example%-mistake}" baseline $want
			measure "${example%-mistake}" now $want
		done >"$work/measured"
	)
	awk -v example="$example" -v rounds="$rounds" '
		{ for (i = 1; i <= NF; i++) mean[NR % 2, i] += $i / rounds }
		function shown(value, form) { return value ? sprintf(form, value) : "-" }
		END {
			for (i = 1; i <= split("wall cpu starts operations memory", name); i++)
				printf "%-18s %-10s %9s %9s %6s\n", example, name[i], shown(mean[1, i], "%.1f"), shown(mean[0, i], "%.1f"),
					shown(mean[1, i] ? mean[0, i] / mean[1, i] : 0, "%.2f")
		}' "$work/measured"
done
