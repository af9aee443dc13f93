# Idemstorm: `make demo` runs the main job, `make test` the quick tests, and `make test-all` the others.

SHELL := /bin/bash
.SHELLFLAGS := -euo pipefail -c
GO ?= go
BIN := bin/idemstorm
SOURCES := $(shell find cmd docs harness reports scenarios target migrations -name node_modules -prune -o -type f -not -name '*_test.go' -not -path '*/testdata/*' -not -path 'target/published/examples/*' -not -path 'target/cases/services/*' -not -path 'target/samples/frameworks/*' -not -path 'target/samples/api/*' -not -path 'target/cases/mutants/*' -print 2>/dev/null) go.mod go.sum

# Two # before its description put a target into make help, and three into make help-all.
list-targets = awk -F ':.* \#+ ' '/^[a-z-]+:.* $(1) / {printf "  make %-$(2)s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

.PHONY: help
help:
	@$(call list-targets,##,8)

.PHONY: help-all
help-all: ## also list the targets that are seldom needed
	@$(call list-targets,##+,12)

COMPILING := echo "Compiling. The first time takes some minutes; make demo and make test then share the result."

.PHONY: demo
demo: $(BIN) ## run four scenarios, catch three broken services, and write reports
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/demo $(BIN)

$(BIN): $(SOURCES)
	@mkdir -p bin
	@$(COMPILING)
	$(GO) build -ldflags='-s -w' -o $@ ./cmd/idemstorm

.PHONY: build
build: $(BIN) ## build bin/idemstorm

.PHONY: test
test: ## the main jobs on PostgreSQL, and the packages that need only Go
	@bash cmd/scripts/need-postgres
	@$(COMPILING)
	@$(GO) list -export ./cmd/idemstorm > /dev/null # compiles once what the three commands below share
	@$(MAKE) --no-print-directory -j3 smoke rows unit LATER="$$(echo $(LIVE)) $(BENCH_PARTS)"
	@echo "Passed. The linters, and the packages that need servers and other languages, take over 20 minutes: make test-all"

.PHONY: test-all
test-all: vet ## lint, and all other tests of CI; installs missing servers
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/need redis mariadb memcached pgbouncer rabbitmq nats-server node chromium curl
	@bash cmd/scripts/need-frameworks
	@bash cmd/scripts/need-axe
	@rm -f $(NOT_RUN)
	@$(MAKE) --no-print-directory -j2 live-tests alongside
	@$(MAKE) --no-print-directory alone
	@$(MAKE) --no-print-directory not-run

.PHONY: check
check: lint ## for every change: lint, and the quick tests that need only Go
	@$(MAKE) --no-print-directory -j2 rows unit

.PHONY: lint
lint: vet staticcheck deadcode guards ## gofumpt, vet, staticcheck, deadcode, and the guards of the architecture

.PHONY: format
format: ## format every Go file
	$(GO) tool gofumpt -w cmd docs harness reports scenarios target migrations

.PHONY: generate
generate: ## write the generated documents and the schemas anew
	@bash cmd/scripts/need-postgres
	$(GO) test ./cmd/idemstorm -run TestTheGenerated -update
	$(GO) test ./harness/judge/decide -update
	$(GO) test ./docs/schema -update

.PHONY: clean
clean: ## remove what was built and the runs
	rm -rf bin runs

include cmd/scripts/parts.mk # the settings and the steps of the targets above
include cmd/scripts/rare.mk # the sets of make verdicts, benchmarks, and other long runs
