# The targets are described in README.md.

GO      ?= go
# That of the changelog; 1.0.0-dev.… before 1.0.0 is released.
ifndef VERSION
VERSION := $(shell deploy/version.sh)
endif
PREFIX  ?= /usr/local
BIN     := bin
# All of staticcheck but the rules on how comments begin (ours say what, not the name first).
CHECKS  := all,-ST1000,-ST1003,-ST1016,-ST1020,-ST1021,-ST1022
LDFLAGS := -s -w -X main.version=$(VERSION)
STATIC  := CGO_ENABLED=0 $(GO) build -trimpath -ldflags "$(LDFLAGS)"

.PHONY: build programs install release release-test run demo fidelity signatures cloud-client check-api test newest check licenses bench secrets image
.PHONY: compose-test unit clean

# Static binaries. etcd is the stock server, for clusters of processes on one machine.
build: programs
	$(STATIC) -o $(BIN)/bench ./cmd/bench
	$(STATIC) -o $(BIN)/etcd go.etcd.io/etcd/server/v3

# Those that users get.
programs:
	@mkdir -p $(BIN)
	$(STATIC) -o $(BIN)/session-manager ./cmd/session-manager
	$(STATIC) $(EMULATOR_FLAGS) -o $(BIN)/whatsapp-emulator ./cmd/whatsapp-emulator

# Into PREFIX/bin. PREFIX=$HOME/.local needs no root.
install: programs
	install -d "$(DESTDIR)$(PREFIX)/bin"
	install -m 755 $(BIN)/session-manager $(BIN)/whatsapp-emulator "$(DESTDIR)$(PREFIX)/bin"

# Packages, images and their checksums for amd64 and arm64, into bin/release.
release:
	deploy/release.sh "$(VERSION)"

# Installs the packages on a bare Debian, and uses, upgrades and removes them as their users do. Needs root and Debian.
release-test: release
	deploy/install.sh debootstrap rpm network
	deploy/release-test.sh

# One node against the real WhatsApp. ARGS="--send-pace 2s": further flags.
run: build
	$(BIN)/session-manager serve --data ./data $(ARGS)

# The whole product in one command, without a phone. KEEP=1 leaves it running.
demo: build
	$(BIN)/bench demo --bin-dir $(BIN) $(if $(KEEP),--keep)

# Holds the emulator against Baileys, a WhatsApp client that is not whatsmeow: it pairs, writes, loses its
# keys, is kicked and unlinked beside the product. Needs Node.js 20 and npm, which gets what the lock file pins.
fidelity: build
	deploy/install.sh npm
	cd bench/interop/baileys/js && npm ci --ignore-scripts
	$(BIN)/bench fidelity --bin-dir $(BIN)

# Has webhooks verified by endpoints written with the public Standard Webhooks libraries. Needs Node.js, npm and Python 3.10,
# which get what the lock files pin.
signatures: build
	deploy/install.sh npm python
	cd bench/interop/signatures/js && npm ci --ignore-scripts
	python3 -m venv $(BIN)/python
	$(BIN)/python/bin/pip install -q --disable-pip-version-check --no-deps --only-binary :all: --require-hashes \
		-r bench/interop/signatures/python/requirements.txt
	$(BIN)/bench signatures --bin-dir $(BIN) --python $(BIN)/python

# Has the Cloud API's shape used by a client that was written for Meta's service. Needs Node.js 20 and npm, which gets what the lock file pins.
cloud-client: build
	deploy/install.sh npm
	cd bench/interop/cloudclient/js && npm ci --ignore-scripts
	$(BIN)/bench cloud-client --bin-dir $(BIN)

# Has the API judged by schemathesis, by requests that it makes up, and used by a client that oapi-codegen makes of the document. Needs
# Python 3.11, which gets what the lock file pins.
check-api: build
	deploy/install.sh python
	python3 -m venv $(BIN)/schemathesis
	$(BIN)/schemathesis/bin/pip install -q --disable-pip-version-check --only-binary :all: --require-hashes -r bench/interop/openapi/requirements.txt
	cd bench/interop/openapi/client && mkdir -p generated && \
		$(GO) tool oapi-codegen -generate types,client -package generated -o generated/client.go ../../../../router/openapi.yaml && \
		$(GO) build -o $(CURDIR)/$(BIN)/api-client .
	$(BIN)/bench openapi --bin-dir $(BIN) --python $(BIN)/schemathesis

# These take longest: the others fill the gaps that they leave.
LONG := ./bench/endtoend ./cmd/session-manager/internal/app ./node/store ./router ./cmd/session-manager ./node/session ./bench/faults ./bench/emulator ./bench/measure/sessions

# SQLite is C translated to Go. It has nothing for the race detector to watch, and takes three times as long under it. Name no package here
# that uses sync: others would share its unwatched copies of generic functions.
UNWATCHED := -gcflags='modernc.org/sqlite/lib=-race=false -d=checkptr=0'

# All tests, with the race detector, a real etcd and a real Postgres. Vet is check's.
test: build
	deploy/install.sh gcc postgres network nginx haproxy node-express pgbouncer openssl chromium promtool curl python
	TEST_PROGRAMS=$(CURDIR)/$(BIN) $(GO) test -race $(UNWATCHED) -vet=off -count=1 -p 3 -timeout 20m $(LONG) ./...
	deploy/coverage.sh 95 ./ring ./node/ownership

# The same with the newest whatsmeow, in a copy of this tree. PACKAGES="./node/session ./node/store": these alone.
newest:
	deploy/newest.sh $(PACKAGES)

# Compiled as by build, so that both share what the compiler has done.
check: export CGO_ENABLED = 0
check: export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath
check:
	@unformatted=$$(gofmt -l bench cmd deploy node ring router); test -z "$$unformatted" || { echo "not formatted: $$unformatted"; exit 1; }
	@! grep -rnF --include='*.go' --exclude-dir=bubble 'synctest.Test(' bench cmd deploy node ring router || { echo "use bubble.Test"; exit 1; }
	$(GO) vet ./...
	$(GO) tool staticcheck -checks "$(CHECKS)" ./...
	$(GO) mod verify
	$(GO) mod tidy -diff
	$(GO) test -vet=off ./cmd/session-manager -run 'TestImports|TestPackagesSay|TestRulesStand|TestLinksLead'
	$(GO) test -vet=off ./bench/emulator -run 'TestRooms'
	$(GO) run ./deploy/tools/licenses --check

# Writes the notices anew, after go.mod has changed.
licenses:
	$(GO) run ./deploy/tools/licenses

# Measures the product beside what a user would pick instead, and writes bench/out/<date>/report.md,
# .json and plots. QUICK=1: minutes, for orientation.
bench: build
	deploy/install.sh postgres nginx haproxy node-express
	$(BIN)/bench measure --bin-dir $(BIN) $(if $(QUICK),--quick)

# What the containers keep secret. It needs Docker alone.
secrets:
	if docker compose version >/dev/null 2>&1; then docker compose run --rm secrets; else docker-compose run --rm secrets; fi

image:
	docker build -f deploy/Dockerfile -t session-manager:local --build-arg VERSION=$(VERSION) .

# The containers, used through their load balancer while they are disturbed. Needs Docker, and
# root on Debian where images cannot be pulled.
compose-test: build
	deploy/compose-test.sh

# Has systemd judge the unit, as if the program were where it says.
unit: build
	deploy/install.sh systemd
	sed 's#/usr/local/bin/#$(CURDIR)/$(BIN)/#' deploy/session-manager.service > $(BIN)/session-manager.service
	systemd-analyze verify $(BIN)/session-manager.service

clean:
	rm -rf $(BIN)
