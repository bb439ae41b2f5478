package endtoend_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/ownership"
)

// complaint is a customer for whom a message didn't arrive.
type complaint struct {
	number    string
	cause     string // what the console must say
	messageID string // set if the cause is in the details of this message
}

// causeComplaints makes one message fail for each of eleven reasons, in the fixture's three accounts.
func (b browser) causeComplaints() (all []complaint) {
	n, c, limited, stopped := b.runningNode(), b.accounts[0], b.accounts[1], b.accounts[2]
	customer := func(cause string) string {
		all = append(all, complaint{number: b.addPhone("Customer"), cause: cause})
		return all[len(all)-1].number
	}
	reject := func(c ownership.Cliente, to string, status int, code string) {
		b.wantRejection(n, "/send", c, textTo(to, "Hi"), status, code)
	}
	broken := httptest.NewServer(http.NotFoundHandler())
	b.t.Cleanup(broken.Close)

	all = append(all, complaint{number: "5491149999999", cause: "isn't on WhatsApp"})
	b.mustDo(n, "POST", "/outbox", c, textTo(all[0].number, "Hi"), http.StatusAccepted, nil)
	b.waitBody(c, "/outbox?state=failed", "NOT_ON_WHATSAPP")

	later := object{"to": customer("Scheduled"), "message": "Hi", "send_at": time.Now().Add(time.Hour)}
	b.mustDo(n, "POST", "/outbox", c, later, http.StatusAccepted, nil)

	optedOut := customer("The recipient has opted out")
	b.mustDo(n, "PUT", "/opt-outs/"+optedOut, c, nil, http.StatusOK, nil)
	reject(c, optedOut, http.StatusForbidden, "RECIPIENT_OPTED_OUT")

	file := object{"to": customer("couldn't be downloaded"), "type": "image", "file": object{"url": broken.URL}}
	b.wantRejection(n, "/send", c, file, http.StatusFailedDependency, "MEDIA_FETCH_FAILED")
	b.wantRejection(n, "/send", c, object{"to": customer("missing or invalid field")}, http.StatusBadRequest, "INVALID_REQUEST")

	offline := customer("One check mark")
	b.must(b.Emulator.SetFault(waitCtx(b.t), fault.Fault{Kind: fault.Away, Number: offline}))
	all[len(all)-1].messageID = stringField(b.t, b.mustDo(n, "POST", "/send", c, textTo(offline, "Hi"), http.StatusOK, nil), "message_id")

	_, err := b.Client().AddWebhook(waitCtx(b.t), c, cluster.Webhook{URL: broken.URL, Events: []string{"message"}, MaxAttempts: 1})
	b.must(err)
	refund := b.writeAs(customer("no longer retried"), c, phone.SendRequest{Text: "I want a refund"})
	all[len(all)-1].messageID = refund
	b.waitBody(c, "/session", `"dead":1`)

	b.mustDo(n, "PATCH", "/session/settings", limited, object{"new_chats_per_day": 1}, http.StatusOK, nil)
	b.mustDo(n, "POST", "/send", limited, textTo(b.ana, "Hi"), http.StatusOK, nil)
	reject(limited, customer("daily limit on new chats"), http.StatusTooManyRequests, "NEW_CHAT_LIMIT")

	b.mustDo(n, "PATCH", "/session/settings", c, object{"send_pace_ms": 60_000}, http.StatusOK, nil)
	_, _, err = b.doBody(n, "POST", "/send", c, `{"to":"`+b.ana+`","message":"This uses up the pace"}`)
	b.must(err)
	reject(c, customer("the account's pace"), http.StatusTooManyRequests, "RATE_LIMITED")

	b.mustDo(n, "POST", "/session/stop", stopped, nil, http.StatusOK, nil)
	reject(stopped, customer("The account was stopped"), http.StatusConflict, "SESSION_STOPPED")

	b.mustDo(n, "PATCH", "/session/plan", limited, object{"suspended": true}, http.StatusOK, nil)
	reject(limited, customer("The account was suspended"), http.StatusForbidden, "ACCOUNT_SUSPENDED")
	return all
}

// openOnlyResult searches from the overview, and opens the result. That takes two clicks.
func (b browser) openOnlyResult(text string) {
	b.t.Helper()
	b.open("#/overview")
	b.run(chromedp.WaitNotPresent("#inbox"), chromedp.Click("#find"), chromedp.SendKeys("#find", text+"\r"))
	b.run(chromedp.Click("#findings tbody tr:only-child a"))
}

func TestConsoleFindsEachCauseWithinThreeClicks(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f := startCluster(t, 3, cluster.Options{Nodes: 1, NodeArgs: []string{cluster.AllowPrivate, "--files-allow-private"}})
	b := f.browse(f.runningNode(), "/")
	complaints := b.causeComplaints()

	for width, countryCode := range map[int64]string{1280: "+54 9 ", 390: ""} {
		b.run(chromedp.EmulateViewport(width, 800))
		for _, c := range complaints {
			b.openOnlyResult(countryCode + strings.TrimPrefix(c.number, "549"))
			if c.messageID == "" {
				b.waitText("inbox", c.cause)
				continue
			}

			b.run(chromedp.Click(`[data-id="` + c.messageID + `"] .inbox-details`))
			b.waitText("message-details", c.cause)

			b.openOnlyResult(c.messageID)
			b.waitText("message-details", c.cause)
		}
	}

	// An account's own search finds a number that has only a failed item.
	b.open("#/accounts/" + f.accounts[0].String() + "/inbox")
	b.run(chromedp.SendKeys("#inbox-search", complaints[0].number), chromedp.Click(`#chats a[href*="49999999"].inbox-row`))
	b.waitText("inbox", complaints[0].cause)

	b.open("#/accounts/" + f.accounts[0].String() + "/outbox?state=failed,expired")
	b.waitText("outbox", complaints[0].cause)
	b.waitText("rejected-sends", "missing or invalid field")
}
