package endtoend_test

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// selftestFixture has two linked accounts.
type selftestFixture struct {
	*fixture
	node          *cluster.Node
	first, second ownership.Cliente
	reportFile    string
}

type selftestReport struct {
	NodeVersion string `json:"node_version"`
	Stopped     string
	Checks      []selftestOutcome
}

type selftestOutcome struct {
	Name, Result, Code string
	WhatsAppCode       int `json:"whatsapp_code"`
}

func newSelftestFixture(t *testing.T) *selftestFixture {
	t.Helper()
	f := joinShared(t, cluster.SQLite, 2)
	for _, c := range f.accounts { // the command reads the stored state, which lags behind the session's
		f.waitBody(c, "/session", `"state":"READY"`)
	}
	return &selftestFixture{f, f.runningNode(), f.accounts[0], f.accounts[1], filepath.Join(t.TempDir(), "report.json")}
}

// acquaint sends a message from the second phone to the first, as the manual asks.
func (f *selftestFixture) acquaint() {
	f.t.Helper()
	id, err := f.Emulator.SendMessage(waitCtx(f.t), cluster.NumberOf(f.second), cluster.NumberOf(f.first), "Hello, me")
	f.must(err)
	f.waitBody(f.first, "/chats", id)
	f.waitBody(f.second, "/chats", id)
}

func (f *selftestFixture) command(args ...string) *exec.Cmd {
	common := []string{
		"selftest", fmt.Sprint(f.first), fmt.Sprint(f.second), "--url", f.node.URL(), "--report", f.reportFile,
		"--pace", "0s", "--wait", testwait.Timeout.String(),
	}
	return exec.CommandContext(testCtx(f.t), filepath.Join(built.Dir(f.t), "session-manager"), append(common, args...)...)
}

// run runs the command, and checks its exit code and that its output has a text.
func (f *selftestFixture) run(wantExit int, wantText string, args ...string) {
	f.t.Helper()
	command := f.command(args...)
	out, _ := command.CombinedOutput()
	if got := command.ProcessState.ExitCode(); got != wantExit || !strings.Contains(string(out), wantText) {
		f.t.Fatalf("%v: got the exit code %d, want %d and %q in:\n%s", args, got, wantExit, wantText, out)
	}
}

// report returns the last run's report, and checks that it has no number and no text.
func (f *selftestFixture) report() (report selftestReport) {
	f.t.Helper()
	text, err := os.ReadFile(f.reportFile)
	f.must(err)
	f.must(json.Unmarshal(text, &report))

	withoutVersions := regexp.MustCompile(`version": ?"[^"]*"`).ReplaceAll(text, nil)
	if regexp.MustCompile(`\d{5}|Self-test|Hello|Closed`).Match(withoutVersions) {
		f.t.Errorf("the report has a number or a text:\n%s", text)
	}
	return report
}

func (f *selftestFixture) inboxOf(number string) []phone.Message {
	f.t.Helper()
	inbox, err := f.Emulator.Inbox(waitCtx(f.t), number)
	f.must(err)
	return inbox
}

func (f *selftestFixture) wantAbout(text string) {
	f.t.Helper()
	view, err := f.Emulator.ViewProfile(waitCtx(f.t), cluster.NumberOf(f.first), f.ana)
	if err != nil || view.Status != text {
		f.t.Errorf("the About text is %q (%v), want %q", view.Status, err, text)
	}
}

func TestSelftestPassesAndReachesNoThirdNumber(t *testing.T) {
	t.Parallel()
	f := newSelftestFixture(t)
	first, second := cluster.NumberOf(f.first), cluster.NumberOf(f.second)
	f.acquaint()
	f.must(f.Emulator.SaveContacts(waitCtx(t), first,
		phone.AddressBookEntry{Number: f.ana, Name: "Ana"}, phone.AddressBookEntry{Number: second, Name: "Spare"}))
	f.waitBody(f.first, "/contacts", "Spare")
	f.mustDo(f.node, "PATCH", "/profile", f.first, object{"about": "Closed"}, 200, nil)

	f.run(0, "Nothing is sent now")
	if got := f.inboxOf(second); len(got) > 0 {
		t.Fatalf("without --yes, the second phone got %+v", got)
	}

	f.run(0, "the voice note plays", "--yes", "--with", "groups,profile,history,status")
	report := f.report()
	for _, c := range report.Checks {
		if c.Result != "passed" && c != (selftestOutcome{Name: "status", Result: "unconfirmed"}) {
			t.Errorf("got %+v", c)
		}
	}
	if len(report.Checks) < 30 || report.NodeVersion == "" {
		t.Errorf("the report is incomplete: %+v", report)
	}

	for _, m := range f.inboxOf(second) {
		if m.Problem != "" || m.File != nil && m.File.Problem != "" {
			t.Errorf("the phone can't show %+v", m)
		}
	}
	if got := f.statusesOf(second); len(got) != 1 || !got[0].Revoked {
		t.Errorf("the second phone has the statuses %+v, want one that is deleted", got)
	}
	f.wantAbout("Closed")

	// The next run finds the group again, and doesn't write to it once a third person is a member.
	var listed struct{ Groups []struct{ ID string } }
	f.mustDo(f.node, "GET", "/groups", f.first, nil, 200, &listed)
	_, err := f.Emulator.ChangeGroup(waitCtx(t), listed.Groups[0].ID, server.GroupChange{Add: []string{f.ana}})
	f.must(err)
	f.run(1, "failed checks: group", "--yes", "--with", "groups")
	if inbox, statuses := f.inboxOf(f.ana), f.statusesOf(f.ana); len(inbox)+len(statuses) > 0 {
		t.Errorf("a third number got %+v and %+v", inbox, statuses)
	}
}

func TestSelftestNamesTheFeatureThatFails(t *testing.T) {
	t.Parallel()
	f := newSelftestFixture(t)
	f.acquaint()
	f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Nack, Number: cluster.NumberOf(f.first), Tag: "poll", Code: 479}))
	f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Swallow, Number: cluster.NumberOf(f.second), Tag: "reaction"}))

	f.run(1, "reaction, poll", "--yes", "--wait", "20s")
	report := f.report()
	for _, want := range []selftestOutcome{
		{Name: "reaction", Result: "failed", Code: "NOT_SEEN"},
		{Name: "poll", Result: "failed", Code: "SEND_REFUSED", WhatsAppCode: 479},
		{Name: "vote", Result: "skipped"},
	} {
		if !slices.Contains(report.Checks, want) {
			t.Errorf("the report lacks %+v: %+v", want, report.Checks)
		}
	}
}

func TestSelftestStopsAtALimit(t *testing.T) {
	t.Parallel()
	f := newSelftestFixture(t)
	f.acquaint()
	f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Nack, Number: cluster.NumberOf(f.first), Code: 463}))

	f.run(1, "sending limit", "--yes")
	report := f.report()
	if last := report.Checks[len(report.Checks)-1]; report.Stopped != "limited" || last.Name != "text" {
		t.Errorf("got %+v, want a stop after the first text", report)
	}
}

func TestSelftestRefusesAccountsThatMayBeCustomers(t *testing.T) {
	t.Parallel()
	f := newSelftestFixture(t)
	f.run(1, "has no chat with", "--yes", "--force")

	f.acquaint()
	f.mustDo(f.node, "POST", "/outbox", f.second, textTo(f.ana, "Later", nextWeek()), 202, nil)
	f.run(1, "has queued messages", "--yes")
	f.mustDo(f.node, "POST", "/webhooks", f.first, object{"url": f.serveFile(nil), "events": []string{"call.received"}}, 201, nil)
	f.run(1, "has an active webhook", "--yes")
	if _, err := os.Stat(f.reportFile); err == nil {
		t.Error("a refused run wrote a report, which could replace a good one")
	}
	f.run(0, "Nothing is sent now", "--force")

	if got := f.inboxOf(cluster.NumberOf(f.second)); len(got) > 0 {
		t.Errorf("the second phone got %+v", got)
	}
}

func TestInterruptedSelftestRestoresTheAboutText(t *testing.T) {
	t.Parallel()
	f := newSelftestFixture(t)
	f.acquaint()
	f.mustDo(f.node, "PATCH", "/profile", f.first, object{"about": "Closed"}, 200, nil)
	f.mustDo(f.node, "PATCH", "/profile/privacy", f.first, object{"about": "none"}, 200, nil) // the check then keeps waiting
	about := func() string {
		var profile struct{ About string }
		f.mustDo(f.node, "GET", "/profile", f.first, nil, 200, &profile)
		return profile.About
	}

	command := f.command("--yes", "--with", "profile")
	out, err := command.StdoutPipe()
	f.must(err)
	f.must(command.Start())
	for lines := bufio.NewScanner(out); lines.Scan() && !strings.Contains(lines.Text(), `is "Closed"`); {
	}
	testwait.Eventually(t, "the test's About text", func() bool { return strings.HasPrefix(about(), "Self-test") })
	f.must(command.Process.Signal(os.Interrupt))
	_, _ = io.Copy(io.Discard, out)

	if err := command.Wait(); err == nil || f.report().Stopped != "interrupted" || about() != "Closed" {
		t.Errorf("got %v, the report %+v and the About text %q", err, f.report(), about())
	}
}
