#!/usr/bin/env bash
# Usage: ./servers.sh SERVICE. Runs its harm.js against throwaway servers on loopback.
set -euo pipefail
cd "$(dirname "$0")"
service=${1:?name a service}
service=${service%/}
dir=$(mktemp -d)
pids=()

stop() {
  for pid in "${pids[@]}"; do
    kill "$pid" 2>/dev/null || true
    wait "$pid" || true
  done
  rm -rf "$dir"
}
trap stop EXIT

free_port() {
  node -e 'const server = net.createServer().listen(0, "127.0.0.1", () => {
    console.log(String(server.address().port));
    server.close();
  })'
}

# start NAME TEXT COMMAND... runs a server, and waits for that text in its log.
start() {
  (cd "$dir" && exec "${@:3}") >"$dir/$1.log" 2>&1 &
  pids=("$!" "${pids[@]}")
  for _ in $(seq 600); do
    grep -qs "$2" "$dir/$1.log" && return
    kill -0 "${pids[0]}" || break
    sleep 0.2
  done
  cat "$dir/$1.log"
  exit 1
}

as=()
if [ "$(id -u)" = 0 ]; then
  chown postgres "$dir"
  as=(setpriv --reuid postgres --regid postgres --clear-groups)
fi
(cd "$dir" && "${as[@]}" initdb -D pg -U harm -A trust --no-sync >/dev/null)
port=$(free_port)
start postgres 'ready to accept' "${as[@]}" postgres -D pg -h 127.0.0.1 -p "$port" -k "$dir" -F
export HARM_POSTGRES=postgres://harm@127.0.0.1:$port/postgres

if [ "$service" = warehouse ]; then
  port=$(free_port)
  start redis 'Ready to accept' redis-server --bind 127.0.0.1 --port "$port" --save ''
  export HARM_REDIS=redis://127.0.0.1:$port
fi

if [ "$service" = metering ]; then
  ERL_EPMD_PORT=$(free_port)
  export ERL_EPMD_PORT
  start epmd 'epmd running' epmd -d -address 127.0.0.1
  port=$(free_port)
  start rabbitmq 'completed with' env HOME="$dir" RABBITMQ_NODENAME=harm@localhost \
    RABBITMQ_NODE_IP_ADDRESS=127.0.0.1 RABBITMQ_NODE_PORT="$port" RABBITMQ_DIST_PORT="$(free_port)" \
    RABBITMQ_MNESIA_BASE="$dir/mq" RABBITMQ_LOG_BASE="$dir/log" RABBITMQ_ENABLED_PLUGINS_FILE="$dir/plugins" \
    RABBITMQ_CONFIG_FILE="$dir/rabbitmq" RABBITMQ_CONF_ENV_FILE="$dir/env" \
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS='+S 1 -kernel inet_dist_use_interface {127,0,0,1}' rabbitmq-server
  export HARM_AMQP=amqp://127.0.0.1:$port
fi

node "$service/harm.js"
