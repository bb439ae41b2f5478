package endtoend_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// commands is the XPath step of an account's buttons and menu.
const commands = `*[@id="commands"]`

// confirmCommand chooses a command from the account's menu, and confirms it.
func (b browser) confirmCommand(label string) {
	b.t.Helper()
	b.chooseFromMenu(commands, label)
	b.clickButton("dialog", label)
	b.run(chromedp.WaitNotPresent("dialog"))
}

// enterPairingCode enters the pairing code that the page shows on the phone with the given number.
func (b browser) enterPairingCode(number string) {
	b.t.Helper()
	code, err := chromedp.Run(b.ctx, chromedp.TextContent("#code"))
	b.must(err)
	_, err = b.Emulator.EnterCode(waitCtx(b.t), number, code)
	b.must(err)
}

// An operator adds an account, links it by QR code, and then stops, starts, unlinks and deletes it.
func TestConsoleManagesAnAccount(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 0)
	c, number := newAccountID(), f.addPhone("Eva")
	b := f.browse(f.Nodes()[0], "/#/accounts/"+c.String())
	b.waitText("main", "This account doesn't exist yet")

	b.startPairing(c)
	picture, err := chromedp.Run(b.ctx, chromedp.AttributeValue("#qr", "src"))
	f.must(err)
	_, err = f.Emulator.Scan(waitCtx(t), number, picture.Value)
	f.must(err)
	b.waitText("state", "Connected")
	b.waitText("details", "+"+number)

	b.confirmCommand("Stop account")
	b.waitText("state", "Stopped")
	b.clickButton(commands, "Start")
	b.waitText("state", "Connected")
	b.waitText("state-log", "Stopped")
	b.confirmCommand("Unlink phone")
	b.run(chromedp.WaitVisible("#qr"))
	b.confirmCommand("Delete account")
	b.run(chromedp.WaitVisible("#add-account"))
	b.open("#/accounts/" + c.String())
	b.waitText("main", "This account doesn't exist yet")
}

func TestConsoleOffersToRevokeTheKeysOfADeletedAccount(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f, operator := startClusterWithKeys(t, 1)
	n := f.Nodes()[0]
	f.doAs(n, operator, "POST /keys", `{"name":"neighbor","clientes":"510"}`)
	f.doAs(n, operator, "POST /keys", `{"name":"shop","clientes":"51"}`)
	f.doAs(n, operator, "POST /session/start", "", "X-Cliente-Id: 51")
	b := f.browse(n, "/#/accounts/51/settings")
	b.signIn(operator)

	b.chooseFromMenu(commands, "Delete account")
	b.clickButton("dialog", "Delete account")
	b.clickButton(`dialog[@aria-label="Revoke shop too?"]`, "Revoke key")
	b.run(chromedp.WaitNotPresent("dialog"))

	b.open("#/keys")
	b.waitText("keys", "neighbor")
	b.waitNoText("keys", "shop")
}

func TestConsoleLinksByPairingCode(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 0)
	b, number := f.browse(f.Nodes()[0], "/"), f.addPhone("Eva")
	b.startPairing(newAccountID())
	b.run(chromedp.SendKeys("#phone", "+"+number), chromedp.Click("#typed button"), chromedp.WaitVisible("#code"))
	b.enterPairingCode(number)
	b.waitText("state", "Connected")
}

func TestConsoleLinksByPasskey(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 0)
	c := newAccountID()
	number := cluster.NumberOf(c)
	f.must(f.Emulator.AddPasskeyPhone(waitCtx(t), number, "Eva"))
	b := f.browse(f.Nodes()[0], "/")
	b.startPairing(c)
	_, err := f.Emulator.Scan(waitCtx(t), number, f.waitQR(c))
	f.must(err)
	b.run(chromedp.WaitVisible("#passkey-script"))
	script, err := chromedp.Run(b.ctx, chromedp.Value("#passkey-script"))
	f.must(err)
	challenge := regexp.MustCompile(`FromJSON\((\{.*})\)}`).FindStringSubmatch(script)
	if challenge == nil {
		t.Fatalf("the script has no challenge: %s", script)
	}
	response, err := f.Emulator.SignPasskey(waitCtx(t), number, json.RawMessage(challenge[1]))
	f.must(err)

	b.run(chromedp.SetValue("#passkey-answer", "undefined"), chromedp.Click("#passkey [type=submit]"))
	b.waitText("passkey", "This response isn't valid")
	b.run(chromedp.SetValue("#passkey-answer", string(response)), chromedp.Click("#passkey [type=submit]"))
	b.waitText("state", "Connected")
}

// The connection tab creates a whole URL for the hosted linking page, although the API returns only a path.
func TestConsoleCreatesLinkingURL(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 0)
	n := f.Nodes()[0]
	b := f.browse(n, fmt.Sprintf("/#/accounts/%s/connection?new", newAccountID()))
	b.run(chromedp.WaitVisible("#qr"), chromedp.Click("#hosted [type=submit]"))
	b.waitText("hosted-url", n.URL()+"/link#")
	b.clickButton(`*[@id="hosted"]`, "Revoke URLs")
	b.clickButton("dialog", "Revoke URLs")
	b.run(chromedp.WaitNotPresent("#hosted-url"))
}

// A connected account whose webhook fails doesn't look healthy, on its own page or in the list.
func TestConsoleShowsAccountProblems(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	endpoint := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusGone) }))
	t.Cleanup(endpoint.Close)
	_, err := f.Client().AddWebhook(waitCtx(t), c, cluster.Webhook{URL: endpoint.URL})
	f.must(err)
	f.sendInbound(c, "Is anyone there?")
	b := f.browse(f.Nodes()[0], "/#/accounts/"+c.String()+"/connection")
	b.waitText("state", "Connected, with problems")
	b.run(chromedp.Click(`//*[@id="problems"]//a[.="1 webhook is failing"]`), chromedp.WaitVisible("#tab-webhooks[aria-current]"))
	b.open("#/accounts?state=problems")
	b.run(chromedp.WaitVisible(fmt.Sprintf(`//tr[@data-key=%q][contains(., "1 webhook is failing")]`, c.String())))
}

// The list's search ignores accents and how a number is typed, and markup in a label stays text.
func TestConsoleFindsAccounts(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 2)
	const label = "Panadería <b>Sur</b>"
	labeled, other := f.accounts[0], f.accounts[1]
	f.must(f.Client().PatchSettings(waitCtx(t), labeled, map[string]any{"label": label}))
	b := f.browse(f.Nodes()[0], "/#/accounts")
	number := cluster.NumberOf(other)
	b.run(chromedp.SendKeys("#search", "+"+number[:2]+" "+number[2:]),
		chromedp.WaitVisible(fmt.Sprintf(`#accounts tr[data-key=%q]:only-child`, other.String())), chromedp.SendKeys("#search", "x"))
	b.clickButton("main", "Show all accounts")
	b.run(chromedp.WaitVisible("#accounts"), chromedp.SendKeys("#search", "PANADERIA"),
		chromedp.WaitNotPresent(fmt.Sprintf(`#accounts tr[data-key=%q]`, other.String())),
		chromedp.Click(fmt.Sprintf(`//tr[@data-key=%q]//a[.=%q]`, labeled.String(), label)),
		chromedp.WaitVisible(fmt.Sprintf(`//h1[.=%q]`, label)))
}

// The settings tab can change every setting. It saves only what the user changed, and keeps rejected input.
func TestConsoleEditsEverySetting(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 0)
	c, n := newAccountID(), f.Nodes()[0] // the account is never started, so nothing connects to the proxy
	var defaults, got, want map[string]any
	f.mustDo(n, "GET", "/session/settings", c, nil, 200, &defaults)
	b := f.browse(n, "/#/accounts/"+c.String()+"/settings")
	save := func(section string) {
		t.Helper()
		b.run(chromedp.Click("#settings-"+section+" [type=submit]"), chromedp.Click("#done button"), chromedp.WaitNotPresent("#done button"))
	}
	b.run(chromedp.SetValue("#label", "Shop"), chromedp.SetValue("#proxy", "not a proxy"), chromedp.SetValue("#history", "recent"),
		chromedp.Click("#settings-general [type=submit]"), chromedp.WaitVisible("#settings-general [role=alert]"))
	f.must(f.Client().PatchSettings(waitCtx(t), c, map[string]any{"device_name": "Changed elsewhere"}))
	b.run(chromedp.SetValue("#proxy", "socks5://ana:secret@proxy.invalid:1080"))
	save("general")
	b.run(chromedp.Click("#mark_read"), chromedp.Click("#reject_calls"), chromedp.SendKeys("#reject_calls_text", "Please write."))
	save("incoming")
	b.run(chromedp.SetValue("#pause_bot_minutes", "45"), chromedp.SetValue("#bot_turns_per_hour", "25"))
	save("bot")
	b.run(chromedp.Click("#keep_active"), chromedp.SetValue("#expected_phone", "+54 9 11 0000-0001"))
	save("linking")
	b.run(chromedp.SetValue("#send_pace_ms", "1.001"), chromedp.SetValue("#outbox_pace_ms", "10"),
		chromedp.SetValue("#new_chats_per_day", "40"), chromedp.Click("#link_previews"))
	save("sending")
	b.run(chromedp.Click("#has_hours"), chromedp.SetValue("#to", "00:00"), chromedp.SetValue("#timezone", "Europe/Madrid"),
		chromedp.Click("[name=days][value=sun]"))
	save("hours")
	b.run(chromedp.SetValue("#opt_out_keywords", "STOP\n\n no, thanks "), chromedp.SetValue("#opt_in_keywords", "START"),
		chromedp.SetValue("#opt_out_reply", "Goodbye."), chromedp.Click("#reply_after_opt_out"))
	save("opt-outs")
	b.waitText("settings-warning", "is one phrase")

	f.must(json.Unmarshal([]byte(`{"label": "Shop", "device_name": "Changed elsewhere", "proxy": "socks5://ana:xxxxx@proxy.invalid:1080",
		"history": "recent", "mark_read": true, "reject_calls": true, "reject_calls_text": "Please write.", "send_pace_ms": 1001,
		"outbox_pace_ms": 10000, "new_chats_per_day": 40, "link_previews": true, "sending_hours": {"from": "09:00", "to": "24:00",
		"timezone": "Europe/Madrid", "days": ["mon", "tue", "wed", "thu", "fri", "sat"]}, "opt_out_keywords": ["STOP", "no, thanks"],
		"keep_active": false, "expected_phone": "5491100000001", "bot_turns_per_hour": 25,
		"opt_in_keywords": ["START"], "opt_out_reply": "Goodbye.", "reply_after_opt_out": true, "pause_bot_minutes": 45}`), &want))
	f.mustDo(n, "GET", "/session/settings", c, nil, 200, &got)
	for name := range want {
		if !reflect.DeepEqual(got[name], want[name]) || reflect.DeepEqual(got[name], defaults[name]) {
			t.Errorf("%s: got %v, want %v, which must differ from the default %v", name, got[name], want[name], defaults[name])
		}
	}

	b.run(chromedp.Click("#has_hours"), chromedp.WaitNotPresent("#timezone"))
	save("hours")
	if response := f.mustDo(n, "GET", "/session/settings", c, nil, 200, nil); !strings.Contains(response, `"sending_hours":null`) {
		t.Errorf("the sending hours remain after they were turned off: %s", response)
	}

	b.run(chromedp.SetValue("#opt_out_keywords", "STOP"))
	save("opt-outs")
	b.run(chromedp.WaitNotPresent("#settings-warning"))
}
