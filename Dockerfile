# Idemstorm with PostgreSQL, MariaDB, Redis and PgBouncer. docs/guides/ci.md#docker shows how to test a service with it.
#
#   docker build --tag idemstorm .
#   docker run --rm --volume "$PWD:/work" idemstorm demo
#   docker run --rm --volume "$PWD:/work" idemstorm test
#
# The sealed network also needs --security-opt seccomp=unconfined --security-opt apparmor=unconfined.
#
# The bundled order server alone:
#
#   docker build --tag idemstorm-server --target server .

FROM golang:1.27-trixie AS build
WORKDIR /src
COPY go.mod go.sum ./
RUN go mod download
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -ldflags="-s -w" -o /idemstorm ./cmd/idemstorm && mkdir /ledger

FROM scratch AS server
COPY --from=build /idemstorm /idemstorm
COPY --from=build --chown=65532:65532 /ledger /ledger
USER 65532:65532
ENTRYPOINT ["/idemstorm"]

FROM debian:trixie-slim
RUN apt-get update \
    && apt-get install --yes --no-install-recommends ca-certificates postgresql-common \
    && echo "create_main_cluster = false" >> /etc/postgresql-common/createcluster.conf \
    && apt-get install --yes --no-install-recommends mariadb-server-core mariadb-client pgbouncer postgresql redis-server tini util-linux \
    && rm -rf /var/lib/apt/lists/* \
    && useradd --create-home --uid 1000 idemstorm \
    && install --directory --owner=idemstorm --group=idemstorm /work
COPY --from=build /idemstorm /usr/local/bin/idemstorm
COPY cmd/scripts/demo /usr/local/share/idemstorm/demo
COPY cmd/scripts/container /usr/local/bin/idemstorm-container
# The file system of a container cannot hold the layers of the view that protects /work.
VOLUME /var/tmp
WORKDIR /work
ENTRYPOINT ["tini", "-s", "--", "idemstorm-container"]
