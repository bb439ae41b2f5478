package endtoend_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

// More tabs than the browser has connections stay up to date over plain HTTP. Only the tab that was used last says "Live".
func TestInboxWorksInManyTabs(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	url := fmt.Sprintf("%s/#/accounts/%s/inbox/%s", strings.Replace(f.Nodes()[0].URL(), "127.0.0.1", insecureHost, 1), c, f.ana)
	b := f.browse(f.Nodes()[0], "/livez")
	tabs := make([]browser, 7)
	for i := range tabs {
		tabs[i] = b.newTab(url)
		tabs[i].waitText("stream", "Live")
	}

	f.sendInbound(c, "Anyone there?")
	for _, tab := range tabs[:6] {
		tab.waitText("messages", "Anyone there?")
		tab.waitText("stream", "Every 5 s")
	}

	first := tabs[0]
	first.waitScript(`dispatchEvent(new Event("focus"))`)
	first.waitText("stream", "Live")
	tabs[6].waitText("stream", "Every 5 s")
	first.run(chromedp.SendKeys("#reply", "Yes"+kb.Enter))
	tabs[6].waitText("messages", "Yes")

	first.chooseNotifications("all")
	first.waitText("inbox", "Notifications need HTTPS")
}

func TestConsoleStaysSignedInByChoice(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f, ops := startAccountWithKeys(t, 51)
	agent, err := ops.CreateKey(waitCtx(t), "agent", "51", "read,send")
	f.must(err)
	const nothingStored = `![localStorage, sessionStorage].some(s => s.getItem("session-manager.key"))`

	b := f.browse(f.Nodes()[0], "/")
	b.signIn(agent)
	b.waitText("state", "Connected")
	second := b.newTab(f.Nodes()[0].URL())
	second.run(chromedp.Click("#stay"))
	second.signIn(ops.APIKey)
	second.waitText("login", "can't stay signed in")
	second.waitScript(nothingStored)

	second.signIn(agent)
	second.waitText("state", "Connected")
	third := b.newTab(f.Nodes()[0].URL())
	third.run(chromedp.Click("#sign-out"))
	for _, tab := range []browser{b, second, third} {
		tab.run(chromedp.WaitVisible("#key"))
		tab.waitScript(nothingStored)
	}
}

func (b browser) chooseNotifications(choice string) {
	b.t.Helper()
	b.run(chromedp.Click("#notifications"), chromedp.Click("dialog [value="+choice+"]"), chromedp.Click("dialog [type=submit]"))
}

// recordNotifications makes a tab collect its notifications in shown. It also counts the checks for news that have finished.
const recordNotifications = `import("./console/inbox/notifier.js").then(({Notifier: {prototype}}) => {
	const {check} = prototype;
	prototype.check = function() { return check.call(this).then(() => checks++); };
	return Object.assign(window, {checks: 0, shown: [], Notification: class {
		static permission = "granted";
		static requestPermission = async () => "granted";
		constructor(title, options) { if (options) shown.push(Object.assign(this, {text: title + ": " + options.body})); }
		close() {}
	}});
})`

// One tab notifies about what the bot leaves to a person, and another takes over when that tab leaves the inbox.
func TestInboxNotifiesOnce(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	inbox := "/#/accounts/" + c.String() + "/inbox"
	waitShown := func(b browser, texts ...string) {
		t.Helper()
		b.waitScript(fmt.Sprintf(`shown.map(n => n.text).join() === %q`, strings.Join(texts, ",")))
	}

	first := f.browse(f.Nodes()[0], inbox)
	first.waitScript(recordNotifications)
	first.chooseNotifications("person")
	first.waitScript("checks > 0")
	second := first.newTab(f.Nodes()[0].URL() + inbox)
	second.waitScript(recordNotifications)

	eva := f.addPhone("Eva")
	first.writeAs(eva, c, phone.SendRequest{Text: "For the bot"})
	f.waitAcked(c, f.sendInbound(c, "I want a person"))
	_, err := f.Client().Send(waitCtx(t), c, cluster.Message{To: f.ana, Text: "One moment"})
	f.must(err)
	f.callPerson(c, f.ana)
	waitShown(first, "Ana needs a person: I want a person")
	second.waitText("notifications", "Notifications on")
	f.sendInbound(c, "Hello?")
	waitShown(first, "Ana needs a person: I want a person", "Ana: Hello?")

	second.chooseNotifications("all")
	second.run(chromedp.WaitNotPresent("dialog"))
	first.open("#/accounts")
	second.waitScript("checks > 0")
	second.writeAs(eva, c, phone.SendRequest{Text: "For anyone"})
	waitShown(second, "Eva: For anyone")
	second.waitScript("(shown[0].onclick(), true)")
	second.waitText("chat-title", "Eva")
}
