package endtoend_test

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/ownership"
)

// installAxe returns the source of axe-core, an accessibility checker, in the version that the lock file pins.
func installAxe(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("axe")); err != nil {
		t.Fatal(err)
	}
	ci := exec.CommandContext(testCtx(t), "npm", "ci")
	ci.Dir = dir
	if out, err := ci.CombinedOutput(); err != nil {
		t.Fatalf("npm ci: %v\n%s", err, out)
	}
	script, err := os.ReadFile(filepath.Join(dir, "node_modules", "axe-core", "axe.min.js"))
	if err != nil {
		t.Fatal(err)
	}
	return string(script)
}

// No view has a serious accessibility violation, in either the light or the dark theme.
func TestConsoleIsAccessible(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	if _, err := exec.LookPath("npm"); err != nil && os.Getenv("TEST_ALL") == "" {
		t.Skip("needs npm")
	}
	script := installAxe(t)
	f, operator := startClusterWithKeys(t, 1)
	ops := f.Client()
	ops.APIKey = operator
	const c = ownership.Cliente(51)
	_, err := cluster.Pair(waitCtx(t), ops, f.Emulator, c, cluster.NumberOf(c))
	f.must(err)
	b := f.browse(f.Nodes()[0], "/")
	check := func(view string) {
		t.Helper()
		for _, scheme := range []string{"light", "dark"} {
			b.run(chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
				_, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
					Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}})
				return err
			}))
			found, err := chromedp.Run(b.ctx, chromedp.Evaluate[[]string](script+`;
				axe.run().then(r => r.violations.filter(v => v.impact === "serious" || v.impact === "critical")
					.map(v => v.help + ": " + v.nodes.map(n => n.html).join("  ")))`, chromedp.EvalAwaitPromise))
			f.must(err)
			if len(found) > 0 {
				t.Errorf("%s, %s:\n%s", view, scheme, strings.Join(found, "\n"))
			}
		}
	}
	b.run(chromedp.WaitVisible("#key"))
	check("sign-in")
	b.run(chromedp.SendKeys("#key", operator), chromedp.Click("#login button"))
	b.waitText("accounts", cluster.NumberOf(c))
	check("accounts")
	b.run(chromedp.Click("#accounts a"))
	b.waitText("state", "Ready")
	b.run(chromedp.Click("summary"), chromedp.WaitVisible("#settings"))
	check("account")
	b.clickButton(`*[@id="commands"]`, "Delete")
	b.run(chromedp.WaitVisible("dialog"))
	check("a question")
	b.clickButton("dialog", "Cancel")
	b.startPairing(90)
	check("pairing")
	b.run(chromedp.Click("#to-cluster"), chromedp.WaitVisible("#nodes li"))
	check("cluster")
	b.run(chromedp.Click("#to-docs"), chromedp.Click("#operations-messages-send .opblock-summary-control"),
		chromedp.WaitVisible(".execute"))
	check("API documentation")
}
