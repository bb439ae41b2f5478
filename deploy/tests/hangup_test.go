package tests_test

import (
	"context"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/testkit/cluster"
)

// Without an idempotency key, a node recognizes a retry only because the first caller has hung up. A proxy must not hide that.
func TestProxiesShowThatACallerHungUp(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c, err := cluster.Start(ctx, cluster.Options{Nodes: 1, Emulator: true, FewPrekeys: true, Store: cluster.SQLite, BinDir: built.Dir(t)})
	must(t, err)
	t.Cleanup(func() { must(t, c.Close()) })

	const customer = "5491122220001"
	_, err = c.Emulator.AddPhone(ctx, customer, "Customer")
	must(t, err)
	_, err = cluster.Pair(ctx, c.Client(), c.Emulator, 51, cluster.NumberOf(51))
	must(t, err)
	send := func(t *testing.T, through *cluster.Client, text string) string {
		sent, err := through.Send(ctx, 51, cluster.Message{To: customer, Text: text})
		must(t, err)
		return sent.MessageID
	}
	send(t, c.Client(), "Hello")

	node := &fakeNode{Server: &httptest.Server{URL: c.Nodes()[0].URL()}}
	for _, proxy := range shippedProxies() {
		t.Run(proxy, func(t *testing.T) {
			front := cluster.NewClient("http://" + startProxy(t, proxy, node, strings.NewReplacer("check 1s", "check 20s").Replace))
			invoice := "Invoice through " + proxy

			must(t, c.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Delay, Number: cluster.NumberOf(51), DelayMS: 3000}))
			impatient, cancel := context.WithTimeout(ctx, time.Second)
			defer cancel()
			if _, err := front.Send(impatient, 51, cluster.Message{To: customer, Text: invoice}); err == nil {
				t.Fatal("the response came before the caller gave up")
			}
			must(t, c.WaitShownOnce(ctx, customer, invoice))
			must(t, c.Emulator.ClearFaults(ctx))

			// An account sends in order, so these texts show that the earlier sends have ended.
			send(t, front, "Before the retry")
			retried := send(t, front, invoice)
			send(t, front, "After the retry through "+proxy)
			must(t, c.WaitShownOnce(ctx, customer, "After the retry through "+proxy))
			must(t, c.WaitShownOnce(ctx, customer, invoice))

			if send(t, front, invoice) == retried {
				t.Error("a caller that has its response can't send the same text again")
			}
		})
	}
}
