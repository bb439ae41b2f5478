# .github/CONTRIBUTING.md describes the targets.

GO      ?= go
# The version comes from the changelog. It is 1.3.0-dev.… until 1.3.0 is released.
ifndef VERSION
VERSION := $(shell deploy/release/version.sh)
endif
PREFIX  ?= /usr/local
BIN     := bin
# All of staticcheck except its rule for initialisms and underscores in names.
CHECKS  := all,-ST1003
LDFLAGS := -s -w -X main.version=$(VERSION)
# With less garbage collection, the compiler and the checkers need about a quarter less CPU.
TOOL_GC := 400
STATIC  := GOGC=$(TOOL_GC) CGO_ENABLED=0 $(GO) build -ldflags "$(LDFLAGS)"
# All targets and their scripts compile with the same flags, so that they share the build cache. The linker would drop DWARF anyway.
COMPILE := -trimpath -gcflags=all=-dwarf=false
override GOFLAGS := $(COMPILE) $(filter-out $(COMPILE),$(or $(GOFLAGS),$(shell $(GO) env GOFLAGS)))
export GOFLAGS

.PHONY: build programs install release release-test run demo fidelity signatures cloud-client check-api test test-all newest bump check
.PHONY: $(BIN)/session-manager $(BIN)/whatsapp-emulator $(BIN)/bench $(BIN)/etcd test-deps fuzz check-macos vulnerabilities
.PHONY: check-typescript check-python check-n8n n8n-package test-n8n clients mcp-clients licenses bench secrets
.PHONY: test-programs test-raced test-unraced test-alone json-quick json-raced json-unraced json-alone coverage
.PHONY: cluster ansible check-ansible image image-minimal compose-test unit clean

# Builds static binaries. bin/etcd is the stock server, for test clusters on one machine.
build: programs $(BIN)/bench $(BIN)/etcd

# Builds the two programs that are shipped.
programs: $(BIN)/session-manager $(BIN)/whatsapp-emulator

$(BIN)/session-manager:
	$(STATIC) -o $@ ./cmd/session-manager

$(BIN)/whatsapp-emulator:
	$(STATIC) $(EMULATOR_FLAGS) -o $@ ./cmd/whatsapp-emulator

$(BIN)/bench:
	$(STATIC) -o $@ ./cmd/bench

$(BIN)/etcd:
	$(STATIC) -o $@ go.etcd.io/etcd/server/v3

# Installs into PREFIX/bin. PREFIX=$HOME/.local needs no root.
install: programs
	install -d "$(DESTDIR)$(PREFIX)/bin"
	install -m 755 $(BIN)/session-manager $(BIN)/whatsapp-emulator "$(DESTDIR)$(PREFIX)/bin"

# Builds packages, minimal images and checksums for amd64 and arm64, and the n8n node, into bin/release.
release:
	deploy/release/release.sh "$(VERSION)"

# Installs, uses, upgrades and removes the packages on a bare Debian system. Needs root and Debian.
release-test: release
	deploy/scripts/install-dev-tools.sh debootstrap rpm network
	deploy/release/release-test.sh

# Runs one node against the real WhatsApp. Pass flags with ARGS="--send-pace 2s". ARGS=--emulator uses the emulator and temporary data.
EMULATED := $(filter --emulator,$(ARGS))
run: $(BIN)/session-manager $(if $(EMULATED),$(BIN)/whatsapp-emulator)
	$(BIN)/session-manager serve $(if $(EMULATED),,--data ./data )$(ARGS)

# Creates or updates the cluster that INVENTORY describes. deploy/docs/cluster.md explains the other variables.
ARCH    ?= amd64
ANSIBLE := $(abspath $(BIN))/ansible
# zsh and sh don't expand the tilde in INVENTORY=~/cluster/cluster.yml.
absolute = $(abspath $(call expanded,$(1)))
expanded = $(patsubst ~/%,$(HOME)/%,$(1))
REQUEST  = {"request": {"tool": "$(call absolute,$(or $(PROGRAMS),$(BIN)))/session-manager", \
           "programs": "$(call absolute,$(or $(PROGRAMS),$(BIN)/linux))", \
           "replace": "$(REPLACE)", "restore": "$(RESTORE)", "encrypt": "$(ENCRYPT)", "rotate": "$(ROTATE)"}}
# Ansible imports a key type that its cryptography library has deprecated.
cluster check-ansible: export PYTHONWARNINGS = ignore:DSA is deprecated
cluster: FILE = $(call expanded,$(INVENTORY))
cluster: ansible
	@test -f "$(FILE)" || { echo "Write an inventory, as in deploy/docs/cluster.md, and pass INVENTORY=~/cluster/cluster.yml."; exit 2; }
	@# Ansible doesn't name the line of a syntax error.
	@"$(ANSIBLE)/bin/python" -c 'import sys, yaml; sys.tracebacklimit = 0; yaml.compose(open(sys.argv[1], "rb"))' "$(FILE)"
ifndef PROGRAMS
	@echo "Building the programs. The first build takes some minutes."
	@$(MAKE) -s $(BIN)/session-manager
	@GOOS=linux GOARCH=$(ARCH) $(MAKE) -s $(BIN)/linux/session-manager $(BIN)/linux/etcd BIN=$(BIN)/linux GOFLAGS="$(GOFLAGS) -buildvcs=false"
endif
	@deploy/ansible/run.sh "$(ANSIBLE)" -i "$(FILE)" -e '$(REQUEST)' $(ARGS)

# Installs the pinned ansible-core in bin/ansible. Needs Python 3.11 or newer. PYTHON=python3.14 selects one.
ansible:
	@deploy/ansible/install.sh "$(ANSIBLE)"

# Demonstrates the whole product against the emulator. KEEP=1 leaves the cluster running.
demo: build
	$(BIN)/bench demo --bin-dir $(BIN) $(if $(KEEP),--keep)

# Checks the emulator against Baileys, a WhatsApp client that is independent of whatsmeow. Needs Node.js 20 and npm.
fidelity: build
	deploy/scripts/install-dev-tools.sh npm
	cd bench/interop/baileys/js && npm ci --ignore-scripts
	$(BIN)/bench fidelity --bin-dir $(BIN)

# Verifies webhook signatures with the public Standard Webhooks libraries. Needs Node.js, npm and Python 3.10.
signatures: build
	deploy/scripts/install-dev-tools.sh npm python
	cd bench/interop/signatures/js && npm ci --ignore-scripts
	python3 -m venv $(BIN)/python
	$(BIN)/python/bin/pip install -q --disable-pip-version-check --no-deps --only-binary :all: --require-hashes \
		-r bench/interop/signatures/python/requirements.txt
	$(BIN)/bench signatures --bin-dir $(BIN) --python $(BIN)/python

# Calls the Cloud API routes with a client that was written for Meta's service. Needs Node.js 20 and npm.
cloud-client: build
	deploy/scripts/install-dev-tools.sh npm
	cd bench/interop/cloudclient/js && npm ci --ignore-scripts
	$(BIN)/bench cloud-client --bin-dir $(BIN)

# Tests POST /mcp with the official clients and the conformance suite. Needs Python 3.11, npm, and Node.js 24 or micromamba.
mcp-clients: build check-typescript
	deploy/scripts/install-dev-tools.sh python haproxy
	bench/interop/node24.sh $(BIN)/node24
	python3 -m venv $(BIN)/python-mcp
	$(BIN)/python-mcp/bin/pip install -q --disable-pip-version-check --only-binary :all: --require-hashes \
		-r bench/interop/mcp/python/requirements.txt
	$(BIN)/bench mcp-clients --bin-dir $(BIN) --python $(BIN)/python-mcp --node $(BIN)/node24/node

# Generates the TypeScript client, and checks it, the TypeScript test programs and the console with tsc in strict mode and with ESLint.
# router/docs/bot links to the client in router/clients, and checks it too. Needs Node.js 20 and npm.
check-typescript:
	deploy/scripts/install-dev-tools.sh npm
	cd bench/interop/clients/typescript && npm ci --loglevel=error && npm run --silent build
	cd bench/interop/mcp/js && npm ci --loglevel=error && npm run --silent build
	cd router/docs/bot && npm ci --loglevel=error && npm run --silent check
	cd router/internal/console && npm ci --loglevel=error && npm run --silent check

# Checks the Python programs that have type annotations with ruff and mypy.
TYPED_PYTHON := router/docs/bot/bot.py router/docs/bot/test_bot.py bench/interop/openapi/spellings.py bench/interop/mcp/python/oauth.py \
                router/clients/session_manager.py bench/endtoend/testdata/clients/driver.py router/docs/bot/fastapi_app.py
check-python:
	deploy/scripts/install-dev-tools.sh python
	python3 -m venv $(BIN)/python-lint
	$(BIN)/python-lint/bin/pip install -q --disable-pip-version-check --only-binary :all: -r bench/interop/openapi/lint-requirements.txt
	$(BIN)/python-lint/bin/ruff check --no-cache $(TYPED_PYTHON)
	$(BIN)/python-lint/bin/mypy --cache-dir $(BIN)/mypy --ignore-missing-imports $(TYPED_PYTHON)

# Checks the playbook with ansible-lint, and its Python with ruff, mypy and the planner's tests.
check-ansible: $(BIN)/session-manager $(BIN)/etcd
	deploy/scripts/install-dev-tools.sh python openssl
	python3 -m venv "$(ANSIBLE)-lint"
	"$(ANSIBLE)-lint/bin/pip" install -q --disable-pip-version-check --only-binary :all: \
		-r deploy/ansible/lint-requirements.txt -r bench/interop/openapi/lint-requirements.txt
	cd deploy/ansible && export PATH="$(ANSIBLE)-lint/bin:$$PATH" && ansible-lint --strict --project-dir . playbook.yml && \
		ruff check --no-cache . && mypy --strict --cache-dir "$(ANSIBLE)-lint/mypy" --ignore-missing-imports planner library && \
		TEST_PROGRAMS="$(abspath $(BIN))" python -B -m unittest

# Checks the n8n node with n8n's linter, tsc in strict mode and its unit tests. Needs Node.js 20 and npm.
check-n8n:
	deploy/scripts/install-dev-tools.sh npm
	cd deploy/n8n && npm ci --loglevel=error && npm run --silent lint && npm test --silent

# Builds the n8n node's tarball into bin. It downloads only TypeScript.
n8n-package:
	deploy/n8n/pack.sh $(BIN)

# Runs flows with the n8n node in the real n8n, which takes 2.3 GB in bin/n8n. Needs root, and Node.js 24 or micromamba.
test-n8n: build n8n-package
	deploy/scripts/install-dev-tools.sh postgres haproxy
	bench/interop/n8n/install.sh $(BIN)/n8n
	$(BIN)/bench n8n --bin-dir $(BIN) --dir $(BIN)/n8n

# Runs the clients that are generated from the OpenAPI document for Python and TypeScript. Needs Python 3.11.
clients: build check-typescript
	deploy/scripts/install-dev-tools.sh python
	python3 -m venv $(BIN)/python-client
	$(BIN)/python-client/bin/pip install -q --disable-pip-version-check --only-binary :all: --require-hashes \
		-r bench/interop/clients/python/requirements.txt
	PATH="$(CURDIR)/$(BIN)/python-client/bin:$$PATH" openapi-python-client generate --path router/openapi.yaml --meta none \
		--output-path bench/interop/clients/python/generated --overwrite
	$(BIN)/bench clients --bin-dir $(BIN) --python $(BIN)/python-client

# Checks the API against its OpenAPI document, with schemathesis and with a client generated by oapi-codegen. Needs Python 3.11.
# SEED=2 generates other requests.
check-api: build
	deploy/scripts/install-dev-tools.sh python
	python3 -m venv $(BIN)/schemathesis
	$(BIN)/schemathesis/bin/pip install -q --disable-pip-version-check --only-binary :all: --require-hashes -r bench/interop/openapi/requirements.txt
	cd bench/interop/openapi/client && mkdir -p generated && \
		$(GO) tool oapi-codegen -config oapi-codegen.yaml ../../../../router/openapi.yaml && \
		$(GO) build -o $(CURDIR)/$(BIN)/api-client .
	$(BIN)/bench openapi --bin-dir $(BIN) --python $(BIN)/schemathesis $(if $(SEED),--seed $(SEED))

# The race detector makes tests several times slower, so FULL=1 uses it only where goroutines share state. These packages are
# sequential, or they test programs from the outside. The emulator and the store are raced through the session's tests.
STORE   := $(addprefix ./node/store/,database/integration device/integration eventlog fence chatindex outbox schema migrations)
UNRACED := ./node/store $(STORE) ./bench/... ./deploy/... ./cmd/session-manager ./ring ./node/cluster ./node/ownership ./node/payload \
           ./node/cloudapi ./node/importexport/... ./node/media/inspect ./node/session/internal/lifecycle
# make test-all races everything that runs the product in the test's own process, except for the decoding of pictures, which would exceed
# the product's time limit.
ifdef TEST_ALL
UNRACED := ./bench/endtoend ./bench/faults/... ./bench/measure/... ./bench/readme ./bench/repository ./deploy/... ./node/media/inspect
# The fault scenarios fail if an overloaded machine costs a node its lease. The benchmarks' slow tests and the playbook's machines use all
# CPUs, and requests beside them would time out.
ALONE   := ./bench/faults/... ./bench/measure/... ./deploy/...
endif
RACED = $(filter-out $(shell $(GO) list $(UNRACED)),$(shell $(GO) list ./...))

# SQLite is C translated to Go. The race detector finds nothing in it and makes it three times slower. Don't exempt a package that uses
# sync: other packages would share its uninstrumented copies of generic functions.
RACE := -race -gcflags='modernc.org/sqlite/lib=-race=false -d=checkptr=0 -dwarf=false'
export GORACE ?= suppressions='$(CURDIR)/deploy/scripts/race-suppressions.txt'

# Builds the programs for the tests. Their version is fixed, and install -C leaves an identical file alone, so the cached results of the
# tests that run them stay valid until their code changes. The quick tier doesn't need bench.
TEST_BIN := $(abspath $(BIN))/test
TESTED   := session-manager whatsapp-emulator etcd bench
test-programs:
	@echo "Building the programs. The first build takes some minutes."
	@$(MAKE) -s $(TESTED:%=$(BIN)/test/build/%) BIN=$(BIN)/test/build VERSION=1.3.0-test GOFLAGS="$(GOFLAGS) -buildvcs=false"
	@install -C "$(TEST_BIN)"/build/* "$(TEST_BIN)"

# Many tests wait more than they compute, hence -p and -parallel. GOFLAGS=-count=1 ignores cached results.
GO_TEST := TEST_PROGRAMS="$(TEST_BIN)" $(GO) test -json -toolexec "env GOGC=$(TOOL_GC)" -vet=off -p 3 -timeout $(if $(TEST_ALL),2h,45m)
# REPORT runs json-… targets, and prints a line for each package, the output of failed tests, and the totals.
REPORT  := CGO_ENABLED=0 $(GO) tool gotestsum --format pkgname --format-hide-empty-pkg --hide-summary skipped \
           --jsonfile $(BIN)/test/results.json --raw-command -- $(MAKE) -sk -j1 --no-print-directory

# Runs the quick tier, which needs only Go. FULL=1 adds the tests that need test-deps or take seconds, and the race detector.
ifneq ($(FULL)$(TEST_ALL),)
test: test-programs coverage
	@$(REPORT) json-raced json-unraced $(if $(ALONE),json-alone)
	@echo "To add the slow tests, run 'make test-all'. $(BIN)/test/results.json has the reason for each skipped test."
else
test: TESTED := $(filter-out bench,$(TESTED))
test: test-programs
	@$(REPORT) json-quick
	@echo "To add Postgres, the browser, the manual and the race detector, run 'make test-deps test FULL=1' (Debian, root or sudo)."
endif

# The quick tier tests the product, and leaves the tests of the emulator, the benchmarks and the other tools to the full tier. The slowest
# packages are named first, so that the others fill the gaps. Nodes ignore an installed ffmpeg.
QUICK_PACKAGES := ./node/session ./bench/endtoend ./cmd/session-manager/... ./router/... ./node/... ./ring/... ./deploy/tests \
                  ./bench/repository
json-quick:
	SESSION_MANAGER_FFMPEG=off CGO_ENABLED=0 $(GO_TEST) -parallel 6 $(QUICK_PACKAGES)

json-raced json-unraced: export TEST_FULL = 1
json-raced:
	CGO_ENABLED=1 $(GO_TEST) -parallel 4 $(RACE) $(filter-out $(UNRACED),./node/store) ./node/session ./router ./node/events/webhook $(RACED)

json-unraced:
	CGO_ENABLED=0 $(GO_TEST) -parallel 6 ./bench/endtoend $(filter-out $(ALONE),$(UNRACED))

json-alone:
	CGO_ENABLED=0 $(GO_TEST) -p 1 $(ALONE)

coverage:
	@TEST_FULL=1 deploy/scripts/coverage.sh 95 ./ring ./node/ownership

# Installs the programs that make test FULL=1 needs. Needs Debian, and root or sudo.
test-deps:
	deploy/scripts/install-dev-tools.sh gcc postgres network nginx haproxy pgbouncer openssl chromium promtool curl jq python node ffmpeg

# Installs and runs everything, in steps that are targets of their own. A second run skips what has passed on the same inputs: Go's cache
# does that for the first steps, and deploy/scripts/once.sh for the checks that need package downloads or Docker. SKIP omits some of those.
DOWNLOADING := check-api fidelity signatures cloud-client clients mcp-clients check-n8n compose-test
test-all: coverage test-raced test-unraced test-alone check-macos
	@for step in $(filter-out $(SKIP),$(DOWNLOADING)); do deploy/scripts/once.sh $(BIN)/test/passed/$$step $(MAKE) $$step || exit; done

# Each of these runs a part of the Go tests, including the slow ones.
test-raced test-unraced test-alone: test-%: test-programs test-deps
	deploy/scripts/install-dev-tools.sh node-express npm php patroni litestream seaweedfs caddy machines
	@TEST_ALL=1 $(REPORT) json-$*

# Runs each fuzz target for FUZZTIME, a minute by default. JOBS=4 runs four at once. PACKAGES="./router ./node/media" selects directories.
fuzz:
	GO="$(GO)" FUZZTIME="$(FUZZTIME)" JOBS="$(JOBS)" deploy/scripts/fuzz.sh $(PACKAGES:/...=)

# Checks that all programs and tests compile for macOS.
check-macos:
	CGO_ENABLED=0 GOOS=darwin GOARCH=arm64 $(GO) vet ./...

# Runs the tests with the newest whatsmeow, in a copy of this tree. PACKAGES="./node/session ./node/store" selects packages.
newest: test-deps
	deploy/scripts/whatsmeow.sh try $(PACKAGES)

# Pins the newest whatsmeow, or WHATSMEOW=VERSION, updates the license notices, and runs the tests that guard our assumptions about it.
bump:
	deploy/scripts/whatsmeow.sh bump

# Runs the static checks.
check: export CGO_ENABLED = 0
check: export GOGC = $(TOOL_GC)
check:
	@unformatted=$$(gofmt -l bench cmd deploy node ring router); test -z "$$unformatted" || { echo "not formatted: $$unformatted"; exit 1; }
	@! grep -rnF --include='*.go' --exclude-dir=bubble 'synctest.Test(' bench cmd deploy node ring router || { echo "use bubble.Test"; exit 1; }
	$(GO) vet ./...
	$(GO) tool staticcheck -checks "$(CHECKS)" ./...
	$(GO) mod verify
	$(GO) mod tidy -diff
	$(GO) test -vet=off ./bench/repository -run 'TestImports|TestPackagesHaveDocComments|TestCitedRulesExist|TestDocumentLinksResolve'
	$(GO) test -vet=off ./bench/emulator -run 'TestImportsMatchDoc'
	$(GO) run ./deploy/tools/licenses --check

# Lists the known vulnerabilities in code that the shipped programs can reach. Needs access to vuln.go.dev.
vulnerabilities:
	CGO_ENABLED=0 $(GO) run golang.org/x/vuln/cmd/govulncheck@v1.11.0 ./cmd/session-manager ./cmd/whatsapp-emulator

# Regenerates the license notices. Run it after changing go.mod.
licenses:
	$(GO) run ./deploy/tools/licenses

# Measures the README's figures, and writes a report with plots to bench/out/<date>. ALL=1 runs all scenarios, and SCENARIOS=send,receive
# the named ones. ROUNDS=5 gives steadier figures, and QUICK=1 rough ones.
SCENARIOS ?= $(if $(ALL),all,turn,send,webhook,waits,takeover)
ROUNDS    ?= 2
bench: build
	deploy/scripts/install-dev-tools.sh postgres nginx haproxy node-express ffmpeg
	$(BIN)/bench measure --bin-dir $(BIN) --scenarios $(SCENARIOS) --rounds $(ROUNDS) $(if $(QUICK),--quick)

# Generates the secrets for the containers. Needs only Docker.
secrets:
	if docker compose version >/dev/null 2>&1; then docker compose run --rm secrets; else docker-compose run --rm secrets; fi

# Builds the node's image, which includes ffmpeg and heif-convert.
image:
	docker build -f deploy/Dockerfile -t session-manager:local --build-arg VERSION=$(VERSION) .

# Builds an image with only the node's binary. It doesn't convert files.
image-minimal:
	docker build -f deploy/Dockerfile --target minimal -t session-manager:local-minimal --build-arg VERSION=$(VERSION) .

# Sends traffic to the compose cluster while its containers are killed, paused and disconnected. Needs Docker. Where images
# can't be pulled, it also needs root on Debian.
compose-test: build
	deploy/compose-test.sh

# Verifies the systemd unit, with the program's path replaced by the one in bin.
unit: build
	deploy/scripts/install-dev-tools.sh systemd
	sed 's#/usr/local/bin/#$(CURDIR)/$(BIN)/#' deploy/session-manager.service > $(BIN)/session-manager.service
	systemd-analyze verify $(BIN)/session-manager.service

clean:
	rm -rf $(BIN)
