package integration_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

// TestSecretsAreStoredBeforeTheAcknowledgement checks that a received message's secret is stored with its event or,
// without an event, before whatsmeow acknowledges the message. A read finds it immediately.
func TestSecretsAreStoredBeforeTheAcknowledgement(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		all, sender := storetest.Stores(device), types.NewJID("5491100000002", types.DefaultUserServer)
		ctx := a.Guard.OnFailure(storetest.Context(t), func(err error) { t.Error(err) })
		for id, store := range map[string]func(context.Context) error{
			"an event": func(ctx context.Context) error {
				return a.Inbox.PutIncoming(ctx,
					account.Incoming{MessageID: "an event", Chat: sender.String(), Sender: sender.String(), Timestamp: time.Now()})
			},
			"no event": func(ctx context.Context) error { return all.ClearBufferedEventPlaintext(ctx, [32]byte{1}) },
			"a reader": func(ctx context.Context) error {
				secret, _, err := all.GetMessageSecret(ctx, sender, sender, "a reader")
				if string(secret) != "key" {
					t.Errorf("read %q", secret)
				}
				return err
			},
		} {
			if err := all.PutMessageSecret(ctx, sender, sender, id, []byte("key")); err != nil {
				t.Error(err)
			}
			if err := store(ctx); err != nil {
				t.Error(err)
			}
			stored := storetest.Column(t, s, fmt.Sprintf("SELECT count(*) FROM whatsmeow_message_secrets WHERE message_id = '%s'", id))
			if stored[0] != "1" {
				t.Errorf("%s: the secret is not stored", id)
			}
		}
	})
}
