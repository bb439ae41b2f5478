package endtoend_test

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
)

func TestChatMenuNamesBlocksCopiesAndErasesAPerson(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	f.must(f.Emulator.ChangeAppState(waitCtx(t), cluster.NumberOf(c), phone.AppStateChange{ShareKeys: true}))
	f.waitBody(c, "/labels") // contacts can be saved from now on
	f.waitAcked(c, f.sendInbound(c, "My secret"))
	f.receiveCart(c, f.ana, "", server.CartItem{Name: "Cake", Quantity: 2, Amount: 12.99})
	b := f.browseInbox(c, "/"+f.ana)
	b.clickButton(`*[@id="messages"]`, "Show items")
	b.waitText("messages", "2 × Cake R$12.99 each")

	const menu = `*[@id="chat-menu"]`
	submit := func(label string) {
		b.clickButton("dialog", label)
		b.run(chromedp.WaitNotPresent("dialog"))
	}
	b.chooseFromMenu(menu, "Name this person")
	b.run(chromedp.SetValue("dialog input", "Mrs. Ruiz"))
	submit("Save")
	b.waitText("chat-title", "Mrs. Ruiz")

	for _, step := range []struct{ button, list string }{{"Block", f.ana}, {"Unblock", "[]"}} {
		b.chooseFromMenu(menu, "Block or unblock")
		submit(step.button)
		f.waitBody(c, "/blocklist", step.list)
		b.waitScript(fmt.Sprint(`!!document.getElementById("blocked") === `, step.button == "Block"))
	}

	b.keepDownloads()
	b.chooseFromMenu(menu, "Download their data")
	b.waitScript(`!!window.saved?.includes("My secret")`)

	b.chooseFromMenu(menu, "Erase their data")
	submit("Erase data")
	b.run(chromedp.WaitNotPresent("#chats a"))
	f.waitBody(c, "/chats/"+f.ana+"/messages", `"messages":[]`)
}

func TestAccountListHasTheOverviewsProblems(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 3, cluster.Options{Nodes: 1})
	banned := cluster.NumberOf(51)
	f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Fail, Number: banned, Code: 406}))
	f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Drop, Number: banned}))
	f.waitAcked(52, f.sendInbound(52, "I want a person"))
	f.callPerson(52, f.ana)

	b := f.browse(f.Nodes()[0], "/#/overview")
	b.waitText("attention", "Contact WhatsApp support")
	b.waitText("attention", "needs a person")
	b.waitNoText("attention", "Account 5")

	b.open("#/accounts?state=problems")
	b.waitScript(`[...document.querySelectorAll("#accounts tbody tr")].map(row => row.dataset.key).join() === "51,52"`)

	b.open("#/accounts/51/connection")
	b.waitText("outages", "Banned")
	b.waitNoText("main", "POST /")
}

func TestConnectionListsOutagesAndPutsTheCodeFirst(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1})
	b := f.browse(f.Nodes()[0], "/#/accounts/51/connection")
	b.run(chromedp.EmulateViewport(1280, 800))
	b.waitText("outages", "No outages")

	b.confirmCommand("Stop account")
	b.waitText("outages", "OngoingStopped")
	b.clickButton(commands, "Start")
	b.waitNoText("outages", "Ongoing")

	b.confirmCommand("Unlink phone")
	b.run(chromedp.WaitVisible("#qr"), chromedp.WaitVisible("#expected input:enabled:not(:checked)"))
	b.waitScript(`document.querySelector("#qr")?.getBoundingClientRect().bottom < innerHeight`)
}

func TestSevenTabsReachEveryView(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	b := f.browseInbox(f.accounts[0], "")
	for _, view := range []string{"outbox", "batches", "optouts", "usage", "plan", "api", "webhooks", "settings", "connection", "inbox"} {
		b.run(chromedp.Click("#tab-"+view), chromedp.WaitVisible("#tab-"+view+`[aria-current][href$="/`+view+`"]`))
		if n := b.count(".account-top > .tabs a"); n != 7 {
			t.Errorf("%s has %d tabs, want 7", view, n)
		}
	}
}
