# The settings of all tests, and the steps of make test, make test-all and make lint. The Makefile includes this file.

# Without the paths of this folder in them, compiled packages and the results of linters also serve other clones and worktrees.
# No program here keeps its tables for debuggers, and without them packages compile and link faster.
export GOFLAGS := $(strip $(GOFLAGS) -trimpath -gcflags=all=-dwarf=false)

# Nearly every test with the tag live starts servers, and waits for them now and then. One package more than there are processors, with two tests at a time, keeps them busy. More only makes requests time out.
# Packages start in this order: the slowest ones first, so that none of them is left over at the end.
# The first one runs every cases.yaml.
SLOW := ./target/internal/cases ./harness/tests/live ./cmd/idemstorm ./harness/tests/endtoend ./cmd/bench ./target/cases/mixtures \
  ./target/cases/services ./target/published/examples ./target/samples/api ./harness/engine/explore ./harness/store/server/postgres ./reports
PACKAGES ?= $(shell echo $$(($$(getconf _NPROCESSORS_ONLN) + 1)))

# The limit ends a package that hangs. A busy machine must not reach it.
TEST = $(GO) test -vet=off -timeout 3h

# The tests of this package run whole stages. make test takes the rows of its table that use new keys, and make test-all takes all.
QUICK := ./harness/tests/quick

# These tests type-check the whole module, as a linter does.
GUARDS_OF_OWNERS := TestOnlyTheRunnerBeginsAndEndsOperations|TestStagesShareOnlyCalibrationsAndOutcomes|TestOnlyTheLoopRunsAStage

# These tests send load, and expect a verdict that a busy machine does not give. They run when all others have ended.
ALONE := ^(TestTheREADMEShowsWhatItsCommandsPrint|TestTheActionOfGitHub|TestAnUnknownAnswerIsOneQuestionWithTheMeaningThatItsKeysShow)$$

# Removes packages from a list of import paths.
without = grep -vxFf <($(GO) list -e $(1))

# Lists the packages that have more test files with the first tags than with the second.
packages-with = $$($(call test-files,$(1)) | grep -vxFf <($(call test-files,$(2))) | cut -d ' ' -f 1)
test-files = $(GO) list -tags '$(1)' -f '{{.ImportPath}} {{.TestGoFiles}} {{.XTestGoFiles}}' ./...
comma := ,

# Most tests take less time than linking their program. So a package with live tests has one program, which make test-all runs.
LIVE = $(call packages-with,live,)

# The tests of the benchmarks' parts wait for make test-all too. make test runs a whole benchmark.
BENCH_PARTS := ./cmd/bench/... ./harness/bench/... ./harness/tests/growth

# Compilers, linters and most processes of the tests live for seconds: with a larger heap, they spend a fifth less of the processors.
$(BIN) test test-all check mistakes consumers: export GOGC ?= 400

test test-all mistakes consumers: export TMPDIR ?= $(shell bash cmd/scripts/temporary)

# Every build tag of the tests. The linters read the files of all.
TAGS := smoke,live,root,mongo,bars,large,sweep

.PHONY: smoke rows unit
smoke:
	$(TEST) -tags smoke -count 1 -parallel 3 -v ./cmd/idemstorm/smoke

rows:
	$(TEST) -run '^TestVerdicts$$/./^row$$/^new-key$$' $(QUICK)

unit:
	$(TEST) -p $(PACKAGES) -skip '^($(GUARDS_OF_OWNERS))$$' $$($(GO) list ./... | $(call without,$(QUICK) $(LATER)))

# Debian has neither MySQL nor MongoDB. Where one cannot be installed, CI fails; elsewhere the last line names it.
NEED_CONDA := bash cmd/scripts/need-conda
NOT_RUN := bin/not-run
missing = if [ -n "$${CI:-}" ]; then echo "CI must test $(1): install it, or micromamba" >&2; exit 1; fi; \
  echo "$(1) was not tested"; mkdir -p $(dir $(NOT_RUN)); echo "$(1)" >> $(NOT_RUN)

.PHONY: not-run
not-run:
	@if [ -s $(NOT_RUN) ]; then echo "NOT RUN: the tests with $$(xargs < $(NOT_RUN) | sed 's/ / and /g'). Install micromamba to run them."; fi

.PHONY: stages
stages: ### the whole stages of idemstorm test, on a shop in memory; part of make test-all
	$(TEST) -tags live -skip '$(ALONE)' $(QUICK)

.PHONY: alone
alone:
	$(TEST) -tags live$(AS_ROOT) -p 1 -count 1 -run '$(ALONE)' ./cmd/idemstorm $(QUICK)

TIMES := bin/test-times
AS_ROOT = $(if $(filter 0,$(shell id -u)),$(comma)root)

.PHONY: live-tests
live-tests:
	@mkdir -p $(dir $(TIMES)); rm -f $(TIMES)
	@live=$$(echo "$(LIVE)" | $(call without,$(QUICK))); \
	  $(TEST) -tags live$(AS_ROOT) -p $(PACKAGES) -parallel 2 -skip '$(ALONE)' -exec 'bash "$(CURDIR)/cmd/scripts/run-live" "$(abspath $(TIMES))"' $(SLOW) $$live $(BENCH_PARTS)
	@echo "seconds  processor  package, or the sum of the cases in a file"
	@sort -rn $(TIMES) | awk '{printf "%7d %10d  %s\n", $$1, $$2 + $$3, $$4}'

# These run beside the other tests, one after another.
.PHONY: alongside
alongside:
	@$(MAKE) --no-print-directory stages mysql-protocol mongo race-core guards staticcheck deadcode vet-macos

# The quick part belongs to every test where MySQL can be had: Debian has no package of it.
.PHONY: mysql-protocol
mysql-protocol:
	@if programs=$$($(NEED_CONDA) mysqld mysql-server mysql-client); then export PATH="$$programs:$$PATH"; \
	  $(TEST) -tags live ./harness/store/server/mysql ./harness/wire/mysql ./harness/store/capture ./harness/store/mysql; \
	  $(TEST) -tags live -run 'MySQL|LoopbackOnly' ./harness/engine/explore ./harness/testbed ./harness/store/drivers; \
	else $(call missing,MySQL); fi

.PHONY: mongo
mongo: ### services on MongoDB, where it can be had
	@if programs=$$($(NEED_CONDA) mongod mongodb); then export PATH="$$programs:$$PATH"; \
	  $(TEST) -tags live,mongo -run MongoDB ./harness/tests/live ./harness/store/capture ./harness/store/drivers; \
	else $(call missing,MongoDB); fi

.PHONY: race-core
race-core: ### the proxies, the load generator and the explorer's scheduler under the race detector; part of make test-all
	$(TEST) -tags live -race -skip LogInsWithAPluginSwitch ./harness/wire/... ./harness/engine/loadgen ./harness/testbed/trigger/http1 ./harness/stages ./harness/engine/pool
	$(TEST) -tags live -race -run 'OneStatementTransactionsAreExplored|WaitsInTheDatabase|RequestsOfOneProcess|ManyWorkersFind' ./harness/engine/explore

.PHONY: guards
guards:
	$(TEST) -run '^($(GUARDS_OF_OWNERS))$$' ./harness/engine/operation

.PHONY: vet
vet:
	@unformatted=$$($(GO) tool gofumpt -l cmd docs harness reports scenarios target migrations); \
	  if [ -n "$$unformatted" ]; then echo "not formatted (run: make format):"; echo "$$unformatted"; exit 1; fi
	$(GO) vet -tags $(TAGS) ./...

# Prints each function that no program reaches. The program "outside" stands for the users of the four promised
# packages. The filter leaves out what only tests use, and what only macOS calls.
FOR_TESTS := ^(cmd/idemstorm/testbinary|cmd/internal/testcache|target/internal)/|^harness/sandbox/netwatch/lsof.go
.PHONY: deadcode
deadcode:
	@dead=$$($(GO) tool deadcode ./cmd/... ./target/... ./cmd/internal/architecture/testdata/outside | { grep -vE '$(FOR_TESTS)' || true; }); \
	  if [ -n "$$dead" ]; then echo "no program reaches these; delete them:"; echo "$$dead"; exit 1; fi

.PHONY: vet-macos
vet-macos: ### compile and vet the code and its tests for macOS; part of make test-all
	GOOS=darwin GOARCH=arm64 CGO_ENABLED=0 $(GO) vet -tags $(TAGS) ./...

.PHONY: staticcheck
staticcheck:
	$(GO) tool staticcheck -tags $(TAGS) ./...
