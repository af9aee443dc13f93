# The targets that are not needed every day. The Makefile includes this file.

.PHONY: mysql
mysql: mysql-protocol ### what the other tests do with MariaDB, with MySQL's own server
	@programs=$$($(NEED_CONDA) mysqld mysql-server mysql-client); export PATH="$$programs:$$PATH"; \
	  $(TEST) -tags live -run 'TheAnomaliesOfMariaDB|OnMariaDBIsStormed' ./harness/tests/live

.PHONY: stores
stores: ### a few tests with the oldest and the newest version of each store. Others: make stores STORES=postgresql=14
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/need redis pgbouncer
	@GO="$(GO)" bash cmd/scripts/stores $(STORES)

.PHONY: race
race: ### every test under the race detector
	$(GO) test -tags live -race -timeout 30m ./...

.PHONY: soak
FOR ?= 10m
soak: $(BIN) ### run right servers for a stated time, none may be accused: make soak FOR=1h
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/need redis pgbouncer
	$(BIN) soak --for $(FOR)

.PHONY: verdicts
verdicts: SETS = mistakes mixtures zoo consumers sweeps $(CASE_SETS)
verdicts: ## before a release: all correct and broken example services. Some of them: make verdicts SETS='jobs api'
	@bash cmd/scripts/verdicts $(SETS)

# The sets that the files cases.yaml name. Each is a target too.
CASE_SETS := api checkouts earned examples jobs mutants rewinds rules stacks
NEEDS.checkouts := python-stripe
NEEDS.jobs := rabbitmq sidekiq celery
NEEDS.mutants := rabbitmq
NEEDS.rules := mariadb rabbitmq nats-server
NEEDS.suite := mariadb rabbitmq nats-server

AT_ONCE = $(shell getconf _NPROCESSORS_ONLN)

.PHONY: cases $(CASE_SETS)
cases: SET = suite
cases: ## one set of the files cases.yaml, or a part of it: make cases SET=mutants ONLY=wallet
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/need node redis $(NEEDS.$(SET))
	@$(if $(filter suite rules stacks,$(SET)),bash cmd/scripts/need-frameworks)
	$(TEST) -tags live -count 1 -v -run '^TestCases$$' ./target/internal/cases \
	  -set $(SET) -only '$(ONLY)' -at-once $(AT_ONCE) $(if $(KEEP),-keep "$(abspath $(KEEP))")

$(filter-out examples,$(CASE_SETS)):
	@$(MAKE) --no-print-directory cases SET=$@

examples: ### test the published libraries of target/published/examples/README.md, also those that take long to install
	$(TEST) -tags live,large -count 1 ./target/published/examples
	@$(MAKE) --no-print-directory cases SET=$@

.PHONY: mixtures
SEED ?= 1
mixtures: ### 100 versions of one ADR service and 18 recorded ones, with habits and mistakes from a seed: make mixtures SEED=2
	@bash cmd/scripts/need-postgres
	$(TEST) -tags live -count 1 -v -parallel $(AT_ONCE) -run 'TrueVerdict|Recorded' ./target/cases/mixtures -mixtures 100 -recorded 18 -seed $(SEED) $(if $(KEEP),-keep "$(abspath $(KEEP))")

.PHONY: sweeps
sweeps: ### the whole tests in Go that CI leaves out: sweeps over frameworks, libraries and variants
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/need redis mariadb memcached pgbouncer rabbitmq nats-server node chromium
	@bash cmd/scripts/need-frameworks
	swept=$(call packages-with,live$(comma)sweep,live); \
	  $(TEST) -tags live,sweep -count 1 -p 2 -parallel 2 -run '^TestSweep' $$swept

.PHONY: zoo
zoo: $(BIN) ### run every broken variant, and every mistake of target/cases/services, against the scenario that must catch it
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/need node redis pgbouncer
	$(BIN) zoo run
	$(BIN) zoo explore
	cd target/cases/services/wallet && $(GO) build
	cd target/cases/services/tickets && $(GO) build
	cd target/cases/services/shop && npm ci --no-audit --no-fund --ignore-scripts
	$(BIN) zoo run --list target/cases/services/services.yaml

# The reports stay in runs/mistakes. RENEW=1 renews target/cases/services/baseline.yaml, and RECORD=1 the facts for the test of causes.
.PHONY: mistakes
mistakes: ### idemstorm test with its defaults on every mistake and correct service of target/cases/services. Some of them: make mistakes NAMES='wallet shop-key-cut'
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/need node redis
	$(GO) test -tags live,bars -count 1 -v -timeout 3h -run TheDefaults ./target/cases/services -names "$(NAMES)" -keep "$(CURDIR)/runs/mistakes" \
	  $(if $(RENEW),-renew) $(if $(RECORD),-record "$(CURDIR)/reports/testdata/mistakes")

# The mistakes come from runs/mistakes, so `make mistakes` runs first. Without it: make corpus -o mistakes
CORRECT := $(addprefix $(CURDIR)/runs/mistakes/,gifts queue shop tickets wallet)
.PHONY: corpus
corpus: mistakes ### record anew the facts of correct and broken services, which make check judges without a server
	rm -rf runs/earned
	@$(MAKE) --no-print-directory earned KEEP=runs/earned
	$(GO) test -count 1 ./harness/judge/corpus \
	  -correct "$(CORRECT) $$(ls -d "$(CURDIR)"/runs/earned/* | grep -v -- -broken | xargs)" \
	  -broken "$(filter-out $(CORRECT),$(wildcard $(CURDIR)/runs/mistakes/*-*)) $$(echo "$(CURDIR)"/runs/earned/*-broken)"

# A run with a wrong verdict stays in runs/consumers. For the seconds, use PARALLEL=1.
.PHONY: consumers
consumers: RUNS = 1
consumers: ### idemstorm test on each example of docs/guides/messages.md, correct and with four mistakes, with its seconds: make consumers RUNS=5 PARALLEL=4 ONLY=node/kafka
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/need node rabbitmq nats-server python-brokers
	$(GO) test -tags live,bars -vet=off -count 1 -v -timeout 0 -run EachConsumer ./target/samples/consumers \
	  -runs $(RUNS) -at-once $(PARALLEL) -only '$(ONLY)' -keep "$(CURDIR)/runs/consumers"

.PHONY: busy-cores
busy-cores: ### the five services of target/cases/mutants and a mutant of each, on idle cores and beside eight busy loops
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/need node redis rabbitmq
	$(GO) test -tags live,bars -vet=off -count 1 -v -timeout 3h -run BusyCores ./target/cases/mutants

.PHONY: curl-lines
curl-lines: ### idemstorm test on each framework example, broken and correct, from a curl line and a start command
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/need-frameworks
	$(GO) test -tags live,bars -count 1 -v -timeout 2h -run FromACurlLine ./target/samples/frameworks

.PHONY: installed
installed: ### install the last commit from an archive and from a git URL, and run idemstorm test without root
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/installed

.PHONY: large
large: RUNS = 10
large: ### explore a shop with long requests, correct and with six mistakes (cmd/bench/results/services.md): make large RUNS=1
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/need node
	cd target/cases/services/large && npm ci --no-audit --no-fund --ignore-scripts
	go test -tags live ./harness/tests/live -run '^$$' -bench '^BenchmarkLarge' -benchtime $(RUNS)x -timeout 0

.PHONY: applications
applications: $(BIN) ### install four real applications, and test them unchanged: see cmd/bench/results/services.md
	@bash cmd/scripts/need-postgres
	bash target/published/applications/run $(BIN) redmine directus parse tryton

# The first lines of each script in cmd/bench say what it measures, and name its variables.
BENCHES := bench-bars bench-routes bench-test
.PHONY: bench $(BENCHES)
bench: NAME = test
bench: ## a benchmark: make bench NAME=test (time and memory of idemstorm test), routes (of --record) or bars (finds a planted delay)
	@$(MAKE) --no-print-directory bench-$(NAME)

$(BENCHES): bench-%: $(BIN)
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/need node redis
	@$(if $(filter bars django rails,$* $(EXAMPLES)),bash cmd/scripts/need-frameworks)
	bash cmd/bench/$(subst bars,service,$*).sh $(BIN) $(if $(filter test,$*),$(EXAMPLES))$(if $(filter routes,$*),$(ROUTES))

.PHONY: races
RUNS ?= 20
PARALLEL ?= 4
races: $(BIN) ### explore published races of real libraries, broken and fixed versions, and write target/published/races/results.md: make races RUNS=1
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/need redis
	@bash cmd/scripts/need-races
	$(BIN) zoo record --short --list target/published/races/races.yaml --runs $(RUNS) --parallel $(PARALLEL) > bin/races.md
	mv bin/races.md target/published/races/results.md

.PHONY: analyses
analyses: $(BIN) ### for a nightly job: run what target/published/races/README.md describes, and write target/published/races/results.md. One library only: make analyses PAGE=knex
	@bash cmd/scripts/need-postgres
	@bash cmd/scripts/analyses $(BIN) $(PAGE)
	@$(if $(PAGE),:,$(MAKE) --no-print-directory races)

.PHONY: man
man: $(BIN) ### write the manual pages into bin/man
	$(BIN) man --dir bin/man
