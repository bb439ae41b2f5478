package endtoend_test

import (
	"bytes"
	"fmt"
	"image"
	"image/jpeg"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/samples"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// browseInbox opens an account's inbox. path is "", or a slash and a chat.
func (f *fixture) browseInbox(c ownership.Cliente, path string) browser {
	f.t.Helper()
	return f.browse(f.nonOwner(c), "/#/accounts/"+c.String()+"/inbox"+path)
}

// writeAs sends any type of message from a phone to an account, and returns its ID.
func (b browser) writeAs(number string, c ownership.Cliente, w phone.SendRequest) string {
	b.t.Helper()
	w.To = cluster.NumberOf(c)
	id, err := b.Emulator.Write(waitCtx(b.t), number, w)
	b.must(err)
	return id
}

// waitScript waits until a JavaScript expression, or the promise that it returns, is true.
func (b browser) waitScript(expression string) {
	b.t.Helper()
	testwait.Eventually(b.t, expression, func() bool {
		ok, err := chromedp.Run(b.ctx, chromedp.Evaluate[bool]("Promise.resolve("+expression+").then(Boolean)", chromedp.EvalAwaitPromise))
		b.must(err)
		return ok
	})
}

// waitReplyCleared waits until the reply box has no text. Unlike a keyboard, chromedp types Enter's line break although the page has
// canceled the key, and may do so after the reply was sent.
func (b browser) waitReplyCleared() {
	b.t.Helper()
	b.waitScript(`reply.value.trim() === ""`)
}

// received waits until Ana's phone has a message that matches, and returns it.
func (b browser) received(match func(m phone.Message) bool) (found phone.Message) {
	b.t.Helper()
	testwait.Eventually(b.t, "a message on Ana's phone", func() bool {
		inbox, err := b.Emulator.Inbox(waitCtx(b.t), b.ana)
		b.must(err)
		i := slices.IndexFunc(inbox, match)
		if i >= 0 {
			found = inbox[i]
		}
		return i >= 0
	})
	return found
}

// hasReadReceipt reports whether WhatsApp has seen a read receipt for a message.
func (b browser) hasReadReceipt(id string) bool {
	b.t.Helper()
	events, err := b.Emulator.Events(waitCtx(b.t), 0)
	b.must(err)
	return slices.ContainsFunc(events, func(e referee.Event) bool { return e.Kind == referee.KindReceipt && e.ID == id && e.Detail == "read" })
}

func bubble(id string) string { return fmt.Sprintf("#messages [data-id=%q]", id) }

// prepareChat gives account 51 a chat with several types of messages.
func prepareChat(b browser, ops *cluster.Client) {
	const c = ownership.Cliente(51)
	eva := b.addPhone("Eva")
	sent, err := ops.Send(waitCtx(b.t), c, cluster.Message{To: eva, Text: "Your order has shipped: https://shop.example/7"})
	b.must(err)
	b.writeAs(eva, c, phone.SendRequest{Text: "Thanks!", ReplyTo: &phone.ReplyTo{ID: sent.MessageID}})
	b.writeAs(eva, c, phone.SendRequest{Type: "location", Latitude: -34.6, Longitude: -58.4, Name: "Home"})
	b.waitAcked(c, b.writeAs(eva, c, phone.SendRequest{Type: "document", File: &phone.Attachment{Data: []byte("a"), Filename: "a.txt"}}))
}

// A user opens a chat, quotes a message in a reply, sees the reply being read, and finds a message by a word. Opening the chat sends no
// read receipt, but replying does. Markup in a name or a text stays text.
func TestInboxReadsRepliesAndSearches(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	const name, markup = `<img src=x onerror=alert(1)>`, `<b>hola</b> <script>alert(1)</script> javascript:alert(1)`
	const question, reply = "Where is my azúcar?", "It arrives by noon."
	f.ana = f.addPhone(name)
	asked := f.sendInbound(c, question)
	f.waitAcked(c, f.sendInbound(c, markup))
	b := f.browseInbox(c, "")
	wantNoElements := func() {
		t.Helper()
		if n := b.count("#inbox :is(img, b, script), #messages a"); n != 0 {
			t.Errorf("markup created %d elements, want 0", n)
		}
	}
	b.waitText("chats", name)
	b.run(chromedp.WaitVisible(`#chats [aria-label="Unread messages: 2"]`), chromedp.Click("#chats a"))
	b.waitText("messages", markup)
	wantNoElements()
	if b.hasReadReceipt(asked) {
		t.Error("opening the chat sent a read receipt")
	}

	b.run(chromedp.Click(bubble(asked)+" .inbox-reply"), chromedp.WaitVisible("#composer .inbox-quote"),
		chromedp.SendKeys("#reply", reply+kb.Enter))
	got := b.received(func(m phone.Message) bool { return m.Text == reply })
	if got.ReplyTo == nil || got.ReplyTo.ID != asked {
		t.Errorf("the reply quotes %+v, want %s", got.ReplyTo, asked)
	}
	f.must(f.Emulator.Read(waitCtx(t), f.ana, phone.ReadRequest{IDs: []string{got.ID}, Type: "read"}))
	b.run(chromedp.WaitVisible(bubble(got.ID) + ` [aria-label="Read"]`))
	b.waitReplyCleared()
	testwait.Eventually(t, "the read receipt after the reply", func() bool { return b.hasReadReceipt(asked) })

	b.run(chromedp.SendKeys("#inbox-search", "AZUC"), chromedp.Click(`//*[@id="chats"]//mark[.="azúc"]`),
		chromedp.WaitVisible(bubble(asked)+".target"))
	wantNoElements()
}

// The unread filter hides chats without a reply, and "Mark as read" sends the receipt. On a phone, the list and the conversation are
// separate screens. A message can be found by its ID, and a chat by its number.
func TestInboxFiltersAndMarksAsRead(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	id := f.sendInbound(c, "Can I come later?")
	f.waitAcked(c, id)
	const reminders = 35 // more than a page
	for range reminders {
		to := f.addPhone("Eva")
		_, _, err := f.Client().SendUntil(waitCtx(t), c, cluster.Message{To: to, Text: "See you tomorrow", Key: to})
		f.must(err)
	}
	b := f.browseInbox(c, "")
	b.run(chromedp.EmulateViewport(390, 800))
	b.waitText("chats", "See you tomorrow")
	b.waitScript(fmt.Sprintf(`(chats.scrollTop = chats.scrollHeight, chats.querySelectorAll("a").length === %d)`, reminders+1))
	b.clickButton(`*[@id="chat-filter"]`, "Unread")
	b.waitScript(`chats.querySelectorAll("a").length === 1`)
	b.run(chromedp.Click("#chats a"), chromedp.WaitVisible(bubble(id)), chromedp.WaitNotVisible("#chats"))
	b.clickButton("header", "Mark as read")
	testwait.Eventually(t, "the read receipt", func() bool { return b.hasReadReceipt(id) })
	b.run(chromedp.Click(`[aria-label="Back to the chats"]`), chromedp.WaitNotPresent("#messages"))
	b.waitText("chats", "No unread chats")

	b.run(chromedp.SendKeys("#inbox-search", id), chromedp.WaitVisible(fmt.Sprintf(`#chats a[href$="/%s"]`, id)))
	b.run(chromedp.Reload(), chromedp.SendKeys("#inbox-search", "+"+f.ana))
	b.waitScript(`chats.querySelectorAll("a").length === 1 && chats.textContent.includes("Ana")`)
}

// A draft survives a rejection and a lost response, and sending it again delivers it once. A new chat starts from a number.
func TestInboxRetriesWithoutDuplicates(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	const text = "Only once"
	b := f.browseInbox(c, "")
	b.run(chromedp.Click("#new-chat"), chromedp.SendKeys("#to", "+"+f.ana+kb.Enter))
	b.waitText("messages", "No messages in this chat yet")
	f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Nack, Number: cluster.NumberOf(c), Code: 403, Count: 1}))
	b.run(chromedp.SendKeys("#reply", text+kb.Enter))
	b.waitText("composer", "The message wasn't sent.")
	b.waitText("messages", "Not delivered")

	// The first response is lost on its way to the browser, and the second request is turned away.
	b.waitScript(`(() => {
		const real = fetch, faults = [
			(...args) => real(...args).then(() => Promise.reject(new TypeError())),
			async () => Response.json({message: "Too busy"}, {status: 503})];
		return window.fetch = (url, options) => (options.method === "POST" && faults.shift() || real)(url, options);
	})()`)
	b.run(chromedp.KeyEvent(kb.Enter))
	b.waitText("composer", "without creating a duplicate")
	b.run(chromedp.KeyEvent(kb.Enter))
	b.waitText("composer", "Too busy")
	b.run(chromedp.KeyEvent(kb.Enter))
	b.waitReplyCleared()

	file := filepath.Join(t.TempDir(), "notes.txt")
	f.must(os.WriteFile(file, []byte("Some notes"), 0o600))
	b.run(chromedp.SetUploadFiles("#attachment", []string{file}))
	b.waitText("composer", "notes.txt")
	b.run(chromedp.SendKeys("#reply", "For you"+kb.Enter))
	b.received(func(m phone.Message) bool {
		return m.File != nil && m.File.Filename == "notes.txt" && m.Caption == "For you"
	})

	photo := filepath.Join(t.TempDir(), "original.jpg")
	f.must(os.WriteFile(photo, samples.JPEG(8, 8, 0), 0o600))
	b.waitReplyCleared()
	b.run(chromedp.SetUploadFiles("#attachment", []string{photo}), chromedp.Click("#composer .checkbox"))
	b.run(chromedp.SendKeys("#reply", kb.Enter))
	b.received(func(m phone.Message) bool { return m.File != nil && m.File.Filename == "original.jpg" }) // only documents have names
	f.must(f.WaitShownOnce(waitCtx(t), f.ana, text))
}

// Older messages load without moving the visible ones, and changes to them arrive live. A link leads to a message on an older page.
func TestInboxKeepsPlaceInLongChat(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	var ids []string
	for i := range 120 {
		ids = append(ids, f.sendInbound(c, fmt.Sprintf("Message %d", i)))
	}
	f.waitAcked(c, ids[119])
	b := f.browseInbox(c, "/"+f.ana)
	b.run(chromedp.WaitVisible(bubble(ids[119])))
	top := fmt.Sprintf("document.querySelector(%q).getBoundingClientRect().top", bubble(ids[70]))
	b.waitScript(`(messages.scrollTop = 0, window.before = ` + top + `)`)
	b.run(chromedp.WaitVisible(bubble(ids[20])))

	_, err := f.Emulator.Edit(waitCtx(t), f.ana, phone.SendRequest{ID: ids[21], Text: "Now\nthree\nlines"})
	f.must(err)
	_, err = f.Emulator.Revoke(waitCtx(t), f.ana, phone.SendRequest{ID: ids[22]})
	f.must(err)
	_, err = f.Emulator.React(waitCtx(t), f.ana, phone.SendRequest{ID: ids[23], Emoji: "👍"})
	f.must(err)
	f.sendInbound(c, "The latest")
	for _, text := range []string{"three", "This message was deleted.", "👍", "The latest"} {
		b.waitText("messages", text)
	}
	b.waitScript(`Math.abs(before - ` + top + `) < 2 && !messages.textContent.includes("Message 22")`)

	b.open(fmt.Sprintf("#/accounts/%s/inbox/%s/%s", c, f.ana, ids[3]))
	b.waitScript(fmt.Sprintf(`(r => r?.top > 0 && r.bottom < innerHeight)(document.querySelector(%q)?.getBoundingClientRect())`,
		bubble(ids[3])))
}

// A file that could run a script is only offered for saving, under a type that browsers don't run. Large and view-once files aren't
// downloaded, and only http and https addresses become links.
func TestInboxDistrustsFilesAndLinks(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1)
	c := f.accounts[0]
	b := f.browseInbox(c, "/"+f.ana)
	b.run(chromedp.WaitVisible("#reply"))
	b.waitScript(`(() => {
		const real = URL.createObjectURL;
		window.blobs = [];
		HTMLAnchorElement.prototype.click = () => {}; // keeps the browser from saving the file
		return URL.createObjectURL = blob => (blobs.push(blob), real(blob));
	})()`)
	svg := []byte(`<svg xmlns="http://www.w3.org/2000/svg"><script>document.title = "ran"</script></svg>`)
	var encoded bytes.Buffer
	f.must(jpeg.Encode(&encoded, image.NewGray(image.Rect(0, 0, 200, 100)), nil))
	picture := encoded.Bytes()
	sendImage := func(file phone.Attachment, viewOnce bool) string {
		t.Helper()
		return b.writeAs(f.ana, c, phone.SendRequest{Type: "image", File: &file, ViewOnce: viewOnce})
	}
	b.writeAs(f.ana, c, phone.SendRequest{Raw: []byte(`{"extendedTextMessage": {
		"text": "javascript:alert(1) ftp://a.example https://bank.example@other.example (https://shop.example/a_b_c).",
		"matchedText": "javascript:alert(1)", "title": "A preview"}}`)})
	drawing := sendImage(phone.Attachment{Data: svg, Mimetype: "image/svg+xml"}, false)
	secret := sendImage(phone.Attachment{Data: picture}, true)
	large := sendImage(phone.Attachment{Data: slices.Concat(picture, make([]byte, 600_000))}, false)
	b.run(chromedp.WaitVisible(bubble(large) + " .inbox-picture .button"))
	small := sendImage(phone.Attachment{Data: picture}, false)
	b.run(chromedp.WaitVisible(bubble(small)+" .inbox-enlarge img"), chromedp.WaitVisible(bubble(secret)+" .inbox-note"))
	b.waitScript(`[...messages.querySelectorAll("a")].map(a => a.href).join() === "https://shop.example/a_b_c"`)
	if n := b.count("#messages .inbox-enlarge"); n != 1 {
		t.Errorf("%d images were downloaded without a click, want 1", n)
	}
	b.run(chromedp.Click(bubble(large)+" .inbox-picture .button"), chromedp.WaitVisible(bubble(large)+" .inbox-enlarge img"),
		chromedp.Click(bubble(drawing)+" .inbox-file button"))
	b.waitScript(fmt.Sprintf(`blobs.find(blob => blob.size === %d)?.type === "application/octet-stream"`, len(svg)))
}

// A key that can only read gets no reply box, and one that can only send gets nothing else.
func TestInboxFollowsScopes(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	const c = ownership.Cliente(51)
	f, ops := startAccountWithKeys(t, c)
	f.ana = f.addPhone("Ana")
	f.sendInbound(c, "Hello")
	b := f.browse(f.Nodes()[0], "/#/accounts/51/inbox/"+f.ana)
	signIn := func(scope string) {
		t.Helper()
		key, err := ops.CreateKey(waitCtx(t), scope, c.String(), scope)
		f.must(err)
		b.signIn(key)
	}
	signIn("read")
	b.waitText("messages", "Unread messages")
	if n := b.count("#reply, #new-chat, .inbox-reply, .inbox-header button"); n != 0 {
		t.Errorf("a read-only key is offered %d controls, want 0", n)
	}
	b.run(chromedp.Click("#sign-out"))
	signIn("send")
	b.run(chromedp.SendKeys("#to", "+"+f.ana), chromedp.SendKeys("#reply", "Without reading"+kb.Enter))
	b.waitText("done", "Message sent.")
	f.must(f.WaitShownOnce(waitCtx(t), f.ana, "Without reading"))
}
