#!/bin/bash
# Runs idemstorm test with its defaults beside an earlier release, on correct and broken examples. The two
# take turns. Before that, the release explores each example once, to fill its cache of SQL statements.
# It fails if a verdict is wrong. Use idle cores, on Linux.
#
#   wall, cpu  seconds; cpu is user and system time, with PostgreSQL and the service
#   starts     of the service's process
#   memory     the highest sum of all these processes (PSS, in MB), sampled twice a second
#
# Usage: cmd/bench/test.sh IDEMSTORM [EXAMPLE…]       BASELINE=f01cea7a (a commit, or a program) ROUNDS=3
# With BASELINE=unsealed, it compares the same program without and with the sealed network.
# The release must be a2832979 or later. PAD=50000 adds that many files to node_modules.
# Examples from a curl line: net-http, net-http-mistake, express, express-mistake, django, rails, bullmq, and lock, whose
# claims last 30 s. These have a target file, and run only if they are named: redis and queue (of target/services), and
# large, redmine and directus (see make applications), which take minutes each, as does boxoffice with its 15 recorded routes.
set -euo pipefail
export LC_ALL=C NO_COLOR=1 PYTHONDONTWRITEBYTECODE=1
idemstorm=$(realpath "$1") baseline=${BASELINE:-f01cea7a} rounds=${ROUNDS:-3} examples=("${@:2}")
[ $# -gt 1 ] || examples=(net-http net-http-mistake express express-mistake django rails bullmq lock)
if [ -f "$baseline" ]; then released=$(realpath "$baseline"); fi
if [ "$baseline" = unsealed ]; then released=$idemstorm; fi
cd "$(dirname "$0")/../.."
. target/applications/install.sh
. cmd/bench/memory.sh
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
	bullmq | lock) echo "curl localhost:3000/orders $key --json '{\"amount\": 900}'" ;;
	esac
}

run() { # EXAMPLE baseline|now [FLAG…]. Each program gets the newest version of target files that it knows.
	local program=$idemstorm version=4 sealed=true schema=(--schema schema.sql)
	if [ "$2" = baseline ] && [ "$baseline" = unsealed ]; then sealed=false; elif [ "$2" = baseline ]; then program=$released; fi
	[[ $("$program" test --help) == *--thorough* ]] || version=3
	case $1 in
	django) schema=(--migrate '/usr/bin/python3 manage.py migrate') ;;
	rails) schema=(--migrate '/usr/bin/ruby bin/rails db:migrate') ;;
	esac
	rm -f idemstorm.yaml
	if [ -f fields ]; then
		printf 'version: %s\nsealed: %s\n' $version $sealed | cat - fields >idemstorm.yaml
		"$program" test --out "$work/out" "${@:3}"
	else
		"$program" test --out "$work/out" "${@:3}" --curl "$(curl_line "$1")" "${schema[@]}" --sealed=$sealed --allow "$work/starts" -- ./start
	fi </dev/null || return # set -e would end the shell before time prints
}

prepare() { # EXAMPLE. Its start command also counts the starts.
	local dir=$work/$1 from=target/frameworks/$1 file=idemstorm.yaml command=./service
	[ ! -d "$dir" ] || return 0
	case $1 in
	redis) from=target/services/tickets file=tickets.yaml ;;
	queue) from=target/services/wallet file=queue.yaml ;;
	bullmq) from=target/jobs/node ;;
	boxoffice) from=target/api/boxoffice ;;
	lock) from=target/refunds ;;
	large) from=target/services/large file=large.yaml ;;
	redmine | directus) from=target/applications/$1 && "install_$1" ;;
	esac
	cp -r "$from" "$dir"
	case $1 in
	redmine) command='ruby ./serve.rb' ;;
	directus) command='node node_modules/@directus/api/dist/cli/run.js start' ;;
	express | large | lock | bullmq | boxoffice)
		command='node server.js'
		if [ "$1" = boxoffice ]; then
			command='npm start'
			cp cmd/bench/testdata/boxoffice.yaml "$dir/$file"
		fi
		if [ "$1" = bullmq ]; then
			command='node bullmq.js web'
			cp target/jobs/schema.sql "$dir" && echo 'worker: node bullmq.js worker' >"$dir/Procfile"
		fi
		(cd "$dir" && rm -rf node_modules && npm ci --silent --no-audit --no-fund --ignore-scripts)
		;;
	# Debian's Python and Ruby have the frameworks. Other versions may come first in PATH.
	django) command='/usr/bin/python3 manage.py runserver --noreload "$PORT"' ;;
	rails) command='/usr/bin/ruby bin/rails server' ;;
	*) go build -trimpath -o "$dir/service" "./$from" ;;
	esac
	# In a folder of its own, the count is no file of the service.
	printf '#!/bin/sh\nmktemp -p "%s" >/dev/null\nexec %s\n' "$work/starts" "$command" >"$dir/start"
	chmod +x "$dir/start"
	if [ -z "$(curl_line "$1")" ]; then
		sed 's|^start: {.*|start: {command: [./start]}|; s|^  command: .*|  command: [./start]|; /^version:/d' "$dir/$file" >"$dir/fields"
		echo "allow: [$work/starts]" >>"$dir/fields"
	fi
	for folder in $(seq $((${PAD:-0} / 100))); do
		mkdir -p "$dir/node_modules/pad-$folder" && touch "$dir/node_modules/pad-$folder"/{1..100}.js
	done
}

measure() { # EXAMPLE baseline|now EXIT -> wall, cpu, starts, memory
	local peak code=0 wall user system
	rm -rf "$work/starts" "$work/out" && mkdir "$work/starts"
	(TIMEFORMAT='%R %U %S' && time run "$1" "$2" >"$work/log" 2>&1) 2>"$work/time" &
	peak=$(peak_memory $!)
	wait $! || code=$?
	if [ "$code" != "$3" ]; then cat "$work/log" >&2 && echo "$1, $2: exit code $code, want $3" >&2 && exit 1; fi
	if [ "$2 $baseline" != 'baseline unsealed' ] && ! grep -q 'Network: sealed' "$work/log"; then cat "$work/log" >&2 && exit 1; fi
	read -r wall user system <"$work/time"
	echo "$wall $(awk "BEGIN { print $user + $system }") $(find "$work/starts" -type f | wc -l) $peak"
}

printf '%-18s %-7s %9s %9s %6s\n' example measure baseline now ratio
for example in "${examples[@]}"; do
	case $example in
	net-http | express | django | rails | bullmq | lock | redis | queue | large | redmine | directus | boxoffice) bug='' want=0 ;;
	net-http-mistake) bug=mutex want=1 ;;
	express-mistake) bug=answers-in-memory want=1 ;;
	*) echo "$example: no such example; see the top of $0" >&2 && exit 2 ;;
	esac
	prepare "${example%-mistake}"
	mkdir -p "$work/starts"
	(
		cd "$work/${example%-mistake}"
		export BUG=$bug CLAIM=30s
		run "${example%-mistake}" baseline --only explore --time 20s >/dev/null 2>&1 || true # measure checks the verdict
		for _ in $(seq "$rounds"); do
			measure "${example%-mistake}" baseline $want
			measure "${example%-mistake}" now $want
		done >"$work/measured"
	)
	awk -v example="$example" -v rounds="$rounds" '
		{ for (i = 1; i <= NF; i++) mean[NR % 2, i] += $i / rounds }
		END {
			for (i = 1; i <= split("wall cpu starts memory", name); i++)
				printf "%-18s %-7s %9.1f %9.1f %6.2f\n", example, name[i], mean[1, i], mean[0, i], mean[0, i] / mean[1, i]
		}' "$work/measured"
done
