package webhook

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"testing"
	"time"

	standardwebhooks "github.com/standard-webhooks/standard-webhooks/libraries/go"

	"session-manager/node/account"
)

// After a rotation, receivers may use either secret for a day.
func TestSecretRotation(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		w := n.addWebhook(51, hubURL, func(w *account.Webhook) { w.Signature = "github" })
		next, err := n.service.Rotate(t.Context(), 51, w.ID)
		if err != nil || next.Secret == w.Secret || !strings.HasPrefix(next.Secret, "whsec_") {
			t.Fatal(next.Secret, err)
		}
		time.Sleep(time.Second)
		signedBy := func(call *call, secret string) (standard, github bool) {
			verifier, err := standardwebhooks.NewWebhook(secret)
			if err != nil {
				t.Fatal(err)
			}
			mac := hmac.New(sha256.New, []byte(secret))
			mac.Write(call.body)
			return verifier.VerifyIgnoringTimestamp(call.body, call.header) == nil,
				call.header.Get("X-Hub-Signature-256") == "sha256="+hex.EncodeToString(mac.Sum(nil))
		}
		// a receiver that has only the previous secret and checks GitHub's header
		c.setHandler(func(call *call, _ context.Context) (int, []string) {
			if _, ok := signedBy(call, w.Secret); !ok {
				return 401, nil
			}
			return 200, nil
		})
		o.store("message", 0)
		time.Sleep(2 * time.Second)
		calls := c.received()
		if len(calls) != 2 {
			t.Fatalf("%d calls, want the second to have the other secret's signature", len(calls))
		}
		for _, secret := range []string{w.Secret, next.Secret} {
			if ok, _ := signedBy(&calls[0], secret); !ok {
				t.Error("one of the two secrets doesn't verify the call")
			}
		}
		c.setHandler(nil)
		time.Sleep(secretOverlap)
		o.store("message", 0)
		time.Sleep(time.Second)
		calls = c.received()
		last := calls[len(calls)-1]
		if ok, _ := signedBy(&last, w.Secret); ok {
			t.Error("the previous secret still verifies calls after the overlap")
		}
		if ok, github := signedBy(&last, next.Secret); !ok || !github {
			t.Error("the secret does not verify the call")
		}
	})
}
