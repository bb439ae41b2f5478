package repository_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"session-manager/bench/testkit/testbin"
)

const module = "session-manager/"

// layers lists every package of the product from the bottom up. A package may import only packages from earlier rows, so the
// packages in one row are independent of each other. Test files are exempt.
var layers = [][]string{
	// Libraries and shared types.
	{"ring", "node", "node/ownership", "node/codes", "node/sendrules", "node/media/confine", "node/media/samples", "node/media/scrub"},
	{"node/lib/autokey", "node/lib/bubble", "node/lib/contactcard", "node/lib/lograte", "node/lib/notify", "node/lib/numberform"},
	{"node/lib/fair", "node/lib/fold", "node/lib/platform", "node/lib/syncbuffer", "node/lib/testwait", "node/lib/textfile", "node/lib/tick"},
	{"node/lib/parse", "node/lib/phonenumber", "node/lib/tally"},
	{"node/lib/certificate", "node/lib/netguard", "node/lib/numberplan", "node/media/cpulimit", "ring/gossip"},
	{"node/address"},
	{"node/address/addresstext", "node/sendlimit"},
	{"node/media/cache", "node/media/inspect", "node/media/linkpreview", "node/media/spool", "node/media/transfer"},
	{"node/media/convert"},
	{"node/account", "node/importexport"},
	{"node/media/transcribe", "node/payload"},
	{"node/message"},
	{"node/cloudapi", "node/chatwoot"},

	// The store.
	{"node/store/database", "node/store/redact", "node/store/internal/signalrecord"},
	{"node/store/schema", "node/store/seal"},
	{"node/store/fence"},
	{"node/store/contacts", "node/store/settings"},
	{"node/store/chatindex", "node/store/botpauses", "node/store/erased", "node/store/rejected"},
	{"node/store/searchindex", "node/store/finder"},
	{"node/store/eventlog", "node/store/newchats", "node/store/optouts", "node/store/outbox", "node/store/stories"},
	{"node/store/device", "node/store/usage", "node/store/bridges"},
	{"node/store/purge", "node/store/links", "node/store/migrations"},
	{"node/store/webhooks"},
	{"node/store/overview"},
	{"node/store/traffic"},
	{"node/store/admin", "node/store/reseal"},
	{"node/store/dump"},
	{"node/store"},
	{"node/importexport/baileys", "node/importexport/topostgres", "node/importexport/whatsmeowdb"},

	// One account's session.
	{"node/session/webversion", "node/session/internal/lifecycle", "node/session/internal/lookup", "node/session/internal/groupchat"},
	{"node/session/internal/activity", "node/session/internal/addr", "node/session/internal/metrics"},
	{"node/session/internal/conn"},
	{"node/session/internal/chatlimit", "node/session/internal/resolve", "node/session/internal/media", "node/session/internal/botpause"},
	{"node/session/internal/appsync", "node/session/internal/newchat", "node/session/internal/optout", "node/session/internal/keyed"},
	{"node/session/internal/send", "node/session/internal/contacts"},
	{"node/session/internal/chatstate", "node/session/internal/channels", "node/session/internal/groups", "node/session/internal/receive"},
	{"node/session/internal/history", "node/session/internal/stories", "node/session/internal/profile"},
	{"node/session"},

	// Event delivery and the outbox.
	{"node/events", "node/events/chats", "node/outbox"},
	{"node/events/search", "node/events/webhook", "node/batches"},

	// Which node owns which account.
	{"node/cluster", "node/cluster/etcd/local", "node/cluster/etcd/etcdtest"},
	{"node/cluster/etcd", "node/cluster/claims"},
	{"node/cluster/health"},
	{"node/cluster/liveness", "node/cluster/takeover", "node/cluster/internal/fake"},
	{"node/cluster/placement", "node/cluster/retention", "node/cluster/liveness/livenesstest"},
	{"node/cluster/reconcile", "node/cluster/activity"},

	// HTTP and forwarding.
	{"router/keys", "router/listener", "router/internal/console", "router/internal/jsonbody", "router/internal/markdown"},
	{"router/clients", "router/docs", "deploy/docs"},
	{"router/manual"},
	{"router/call", "router/internal/form", "router/internal/quota", "router/internal/sse"},
	{"router/peer", "router/internal/accesslog", "router/internal/cloud", "router/internal/mcp", "router/internal/rest"},
	{"router/internal/oauth", "router/internal/suspension"},
	{"router/api", "router/admin", "router/internal/edge", "router/internal/intake"},
	{"router/api/contacts", "router/api/media", "router/api/outbox", "router/api/rejected", "router/internal/chatscope"},
	{"router/api/chatstate", "router/api/channels", "router/api/groups", "router/api/link", "router/api/stories", "router/api/profile"},
	{"router/api/chatwoot", "router/api/emulated"},
	{"router"},

	// The program.
	{"cmd/session-manager/internal/crash", "cmd/session-manager/internal/redundancy", "cmd/session-manager/internal/selftest"},
	{"cmd/session-manager/internal/memory"},
	{"cmd/session-manager/internal/app"},
	{"cmd/session-manager"},
}

// independent lists the trees that don't import each other in either direction. Package app connects them through interfaces.
var independent = []string{"node/store", "node/session", "node/events", "node/outbox"}

func TestImportsFollowTheLayers(t *testing.T) {
	layer := make(map[string]int)
	packages := productPackages(t)
	for i, row := range layers {
		for _, pkg := range row {
			layer[pkg] = i
			if _, exists := packages[pkg]; !exists {
				t.Errorf("layers lists %s, which does not exist", pkg)
			}
		}
	}
	for pkg, p := range packages {
		if _, listed := layer[pkg]; !listed {
			t.Errorf("%s is missing from layers", pkg)
			continue
		}
		for _, path := range p.imports {
			imported, ours := strings.CutPrefix(path, module)
			if !ours {
				continue
			}
			if at, listed := layer[imported]; !listed || at >= layer[pkg] {
				t.Errorf("%s imports %s, which is not in a lower layer", pkg, imported)
			}
			if from, to := treeOf(pkg, independent...), treeOf(imported, independent...); from != "" && to != "" && from != to {
				t.Errorf("%s imports %s, but %s and %s must stay independent", pkg, imported, from, to)
			}
			if treeOf(pkg, "router") != "" && treeOf(imported, "node/store", "node/session", "node/cluster") != "" {
				t.Errorf("%s imports %s; the router reaches it only through interfaces", pkg, imported)
			}
		}
	}
}

func TestImportsOfWhatsmeowsClientStayInTheSession(t *testing.T) {
	for pkg, p := range productPackages(t) {
		if treeOf(pkg, "node/session", "cmd") == "" && slices.Contains(p.deps, "go.mau.fi/whatsmeow") ||
			treeOf(pkg, "node/session") == "" && slices.Contains(p.imports, "go.mau.fi/whatsmeow") {
			t.Errorf("%s imports whatsmeow's client", pkg)
		}
	}
}

// whatsmeow's internals and the wording of its log may change with any release, so an upgrade must need to review only one package.
func TestOnlyConnDependsOnWhatsmeowsInternals(t *testing.T) {
	const allowed = "node/session/internal/conn"
	// Code can read whatsmeow's log only through a logger, which must have a Debugf method.
	internals, logger := regexp.MustCompile(`\.Dangerous\w+`), regexp.MustCompile(`(?m)^func \(.*\) Debugf\(`)
	for pkg, p := range productPackages(t) {
		if !slices.Contains(p.deps, "go.mau.fi/whatsmeow/util/log") {
			continue
		}
		var source []byte
		for _, name := range p.files {
			text, err := os.ReadFile(filepath.Join(filepath.FromSlash(top), pkg, name))
			if err != nil {
				t.Fatal(err)
			}
			source = append(source, text...)
		}
		for _, use := range []*regexp.Regexp{internals, logger} {
			switch found := use.Find(source); {
			case pkg != allowed && found != nil:
				t.Errorf("%s contains %q, which belongs in %s", pkg, found, allowed)
			case pkg == allowed && found == nil:
				t.Errorf("%s has no match for %s; the pattern is out of date", pkg, use)
			}
		}
	}
}

// The only exception is golang.org/x/text, whose Unicode tables do no I/O.
func TestImportsOfThePureRulesAreStandardLibraryOnly(t *testing.T) {
	packages := productPackages(t)
	for _, pkg := range []string{"node/ownership", "node/account", "node/session/internal/lifecycle"} {
		for _, dep := range packages[pkg].deps {
			if host, _, _ := strings.Cut(dep, "/"); strings.Contains(host, ".") && !strings.HasPrefix(dep, "golang.org/x/text/") {
				t.Errorf("%s depends on %s", pkg, dep)
			}
		}
	}
}

// The whole etcd server would add 7 MB to the binary. The node needs only the file formats, to migrate old data directories.
func TestImportsLeaveTheEtcdServerOutOfTheBinary(t *testing.T) {
	const server = "go.etcd.io/etcd/server/v3/"
	formats := []string{"internal/legacyv2", "lease/leasepb", "storage/wal", "storage/wal/walpb"}
	for _, dep := range productPackages(t)["cmd/session-manager"].deps {
		if part, ok := strings.CutPrefix(dep, server); ok && !slices.Contains(formats, part) {
			t.Errorf("the binary links %s", dep)
		}
	}
}

// treeOf returns the first of the trees that contains pkg, or "".
func treeOf(pkg string, trees ...string) string {
	for _, tree := range trees {
		if strings.HasPrefix(pkg+"/", tree+"/") {
			return tree
		}
	}
	return ""
}

type goPackage struct{ imports, deps, files []string }

// productPackages returns the packages of the product, keyed by their path within the module.
func productPackages(t *testing.T) map[string]goPackage {
	t.Helper()
	testbin.DependOn(t, top)

	out, err := listPackages()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	packages := make(map[string]goPackage)
	for line := range strings.Lines(string(out)) {
		columns := strings.Split(line, ";")
		if strings.TrimSpace(columns[3]) == "" {
			continue // the directory has only tests
		}
		packages[strings.TrimPrefix(columns[0], module)] = goPackage{
			strings.Fields(columns[1]), strings.Fields(columns[2]), strings.Fields(columns[3]),
		}
	}
	delete(packages, "node/store/storetest") // it is exempt like the tests that it serves, so no package may import it
	return packages
}

var listPackages = sync.OnceValues(func() ([]byte, error) {
	list := exec.Command("go", "list", "-f", `{{.ImportPath}};{{join .Imports " "}};{{join .Deps " "}};{{join .GoFiles " "}}`,
		"./ring/...", "./node/...", "./router/...", "./cmd/session-manager/...", "./deploy/docs")
	list.Dir, list.Stderr = top, os.Stderr
	return list.Output()
})
