# shellcheck shell=bash
# For the benchmarks of idemstorm test. Linux only.

memory() { # PID -> kB of its descendants
	ps -e -o pid=,ppid= | awk -v root="$1" '
		{ parent[$1] = $2 }
		END {
			for (pid in parent) {
				for (up = parent[pid]; up > 1 && up != root; up = parent[up]);
				if (up == root) print "/proc/" pid "/smaps_rollup"
			}
		}' | xargs -r cat 2>/dev/null | awk '/^Pss:/ { sum += $2 } END { print sum + 0 }' || true
}

# peak_memory PID waits for the end of a process, and prints the highest sum of its descendants in MB.
peak_memory() {
	local peak=0 now
	while kill -0 "$1" 2>/dev/null; do
		now=$(memory "$1") && peak=$((now > peak ? now : peak))
		sleep 2 # a sample walks the pages of each process, which slows the test down
	done
	echo $((peak / 1024))
}
