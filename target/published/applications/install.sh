# shellcheck shell=bash
# install_NAME installs an application where it is missing, and puts its programs into PATH. Source this file at the top
# of the repository.

from_debian() {
  if [ "$(id -u)" != 0 ] || ! command -v apt-get >/dev/null; then
    echo "idemstorm: $1 comes from Debian, and needs root to install it" >&2
    exit 3
  fi
  echo 'redmine redmine/instances/default/dbconfig-install boolean false' | debconf-set-selections
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null
}

install_redmine() { # only root can read its configuration
  [ -r /etc/redmine/default/secret_key.txt ] && command -v puma >/dev/null && return
  from_debian redmine redmine-pgsql puma
}

install_tryton() {
  /usr/bin/python3 -c 'import psycopg2, trytond.modules.party' 2>/dev/null && return
  from_debian tryton-server tryton-modules-party python3-psycopg2
}

install_directus() { # it needs isolated-vm 5, which was made for Node.js 22
  local bin prefix
  bin=$(bash cmd/scripts/need-conda node22 nodejs=22)
  prefix=$(dirname "$bin") PATH=$bin:$PATH
  (
    cd target/published/applications/directus
    node -e 'require("isolated-vm")' 2>/dev/null && exit
    npm install --ignore-scripts --no-audit --no-fund --no-package-lock
    # Its package has no binary. Directus loads it, but these requests do not use it.
    CXXFLAGS="-O0 -I$prefix/include" LDFLAGS="-L$prefix/lib" npm rebuild isolated-vm --build-from-source --nodedir="$prefix"
  )
}

install_parse() {
  local mongo
  bash cmd/scripts/need node
  mongo=$(bash cmd/scripts/need-conda mongod mongodb)
  PATH=$PATH:$mongo
  [ -x target/published/applications/parse/node_modules/.bin/parse-server ] && return
  (cd target/published/applications/parse && npm install --ignore-scripts --no-audit --no-fund --no-package-lock)
}
