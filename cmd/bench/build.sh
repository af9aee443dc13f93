#!/bin/bash
# Builds the program with an empty build cache, and then that of an earlier release. It prints the processor time of
# both, and the modules that take most of it. Downloads are not counted. Use idle cores; it takes five minutes.
#
#   BASELINE=a49147f cmd/bench/build.sh
set -euo pipefail
export LC_ALL=C
cd "$(dirname "$0")/../.."
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/source"
git archive "${BASELINE:-a49147f}" | tar -x -C "$work/source"

build() { # NAME FOLDER. It writes the processor time of each package, with its module.
	go -C "$2" list -deps -f '{{.ImportPath}} {{with .Module}}{{.Path}}{{else}}std{{end}}' ./cmd/idemstorm >"$work/modules"
	GOCACHE=$work/cache-$1 go -C "$2" build -trimpath -debug-actiongraph="$work/actions" -o "$work/$1" ./cmd/idemstorm
	awk -F '[ \t:",]+' '
		NR == FNR { module[$1] = $2; next }
		$2 == "Package" { package = $3 }
		$2 == "CmdUser" || $2 == "CmdSys" { seconds[module[package]] += $3 / 1e9; seconds["all"] += $3 / 1e9 }
		END { for (name in seconds) print name, seconds[name] }' "$work/modules" "$work/actions" | sort >"$work/$1.seconds"
}

build now .
build baseline "$work/source"
printf '%-45s %9s %9s\n' module baseline now
join -a 1 -a 2 -e 0 -o 0,1.2,2.2 "$work/baseline.seconds" "$work/now.seconds" | sort -k 3 -n -r | awk '
	$2 >= 4 || $3 >= 4 { printf "%-45s %9.1f %9.1f\n", $1, $2, $3 }
	$1 == "all" { ratio = $3 / $2 }
	END { printf "ratio %.2f\n", ratio }'
