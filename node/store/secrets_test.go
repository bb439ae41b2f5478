package store

import (
	"context"
	"fmt"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// TestSecretsAreStoredBeforeTheAcknowledgement checks that the secret of a received message is stored with its event, or otherwise before
// whatsmeow acknowledges the message, and that it can be read at once.
func TestSecretsAreStoredBeforeTheAcknowledgement(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s := open(t, url, "n1")
		a, device, _ := paired(t, s, 5, 10, "5491100000001")
		own, who := stores(device), types.NewJID("5491100000002", types.DefaultUserServer)
		ctx := a.Guard.OnFailure(deadline(t), func(err error) { t.Error(err) })
		for id, store := range map[string]func(context.Context) error{
			"an event": func(ctx context.Context) error {
				return a.Inbox.PutIncoming(ctx,
					account.Incoming{MessageID: "an event", Chat: who.String(), Sender: who.String(), Timestamp: time.Now()})
			},
			"no event": func(ctx context.Context) error { return own.ClearBufferedEventPlaintext(ctx, [32]byte{1}) },
			"a reader": func(ctx context.Context) error {
				secret, _, err := own.GetMessageSecret(ctx, who, who, "a reader")
				if string(secret) != "key" {
					t.Errorf("read %q", secret)
				}
				return err
			},
		} {
			if err := own.PutMessageSecret(ctx, who, who, id, []byte("key")); err != nil {
				t.Error(err)
			}
			if err := store(ctx); err != nil {
				t.Error(err)
			}
			stored := column(t, s, fmt.Sprintf("SELECT count(*) FROM whatsmeow_message_secrets WHERE message_id = '%s'", id))
			if stored[0] != "1" {
				t.Errorf("%s: the secret is not stored", id)
			}
		}
	})
}
