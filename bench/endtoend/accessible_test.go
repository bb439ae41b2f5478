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

// axe returns axe-core, which finds what keeps people from using a page. npm gets the release that the lock file pins.
func axe(t *testing.T) string {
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

// Each view can be used with a screen reader, and read with weak eyes, dark and light.
func TestConsoleIsAccessible(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	if _, err := exec.LookPath("npm"); err != nil && os.Getenv("TEST_ALL") == "" {
		t.Skip("needs npm")
	}
	script := axe(t)
	w, operator := beginWithKeys(t, 1)
	ops := w.Client()
	ops.APIKey = operator
	const c = ownership.Cliente(51)
	_, err := cluster.Pair(waitCtx(t), ops, w.Emulator, c, cluster.NumberOf(c))
	w.must(err)
	b := w.browse(w.Nodes()[0], "/")
	check := func(view string) {
		t.Helper()
		for _, scheme := range []string{"light", "dark"} {
			b.does(chromedp.Func(func(ctx context.Context, _ *chromedp.Target) error {
				_, err := chromedp.Call(ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
					Features: []*emulation.MediaFeature{{Name: "prefers-color-scheme", Value: scheme}}})
				return err
			}))
			found, err := chromedp.Run(b.ctx, chromedp.Evaluate[[]string](script+`;
				axe.run().then(r => r.violations.filter(v => v.impact === "serious" || v.impact === "critical")
					.map(v => v.help + ": " + v.nodes.map(n => n.html).join("  ")))`, chromedp.EvalAwaitPromise))
			w.must(err)
			if len(found) > 0 {
				t.Errorf("%s, %s:\n%s", view, scheme, strings.Join(found, "\n"))
			}
		}
	}
	b.does(chromedp.WaitVisible("#key"))
	check("sign in")
	b.does(chromedp.SendKeys("#key", operator), chromedp.Click("#login button"))
	b.shows("accounts", cluster.NumberOf(c))
	check("accounts")
	b.does(chromedp.Click("#accounts a"))
	b.shows("state", "Ready")
	b.does(chromedp.Click("summary"), chromedp.WaitVisible("#settings"))
	check("an account")
	b.presses(`*[@id="orders"]`, "Delete")
	b.does(chromedp.WaitVisible("dialog"))
	check("a question")
	b.presses("dialog", "Cancel")
	b.begins(90)
	check("an account to be linked")
	b.does(chromedp.Click("#to-cluster"), chromedp.WaitVisible("#nodes li"))
	check("the cluster")
	b.does(chromedp.Click("#to-docs"), chromedp.Click("#operations-messages-send .opblock-summary-control"),
		chromedp.WaitVisible(".execute"))
	check("the API")
}
