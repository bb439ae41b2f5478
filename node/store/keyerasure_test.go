package store_test

import (
	"errors"
	"testing"

	"session-manager/node/account"
	"session-manager/node/importexport"
	"session-manager/node/store/storetest"
)

// An erasure deletes the account's key and then its webhooks. A change that locked them in the other order would deadlock with it.
func TestWebhookChangeLocksTheAccountKeyFirst(t *testing.T) {
	t.Parallel()
	ctx, s := storetest.Context(t), storetest.OpenEncrypted(t, storetest.NewPostgres(t))
	putProxyAndWebhook(t, s, 5, "hunter2")
	_, err := s.Webhooks.ChangeWebhook(ctx, "wh_5", func(*account.Webhook) error {
		if len(storetest.Column(t, s, "SELECT cliente FROM account_keys FOR UPDATE SKIP LOCKED")) > 0 {
			return errors.New("the webhook is locked, but its account's key is not")
		}
		return nil
	})
	storetest.Must(t, err)
}

// The row of an account that was never linked expires, and may leave an unfinished import behind.
func TestErasingRemainsDeletesAnUnfinishedImportWithItsKey(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		_, m, all := exportWithSecrets(t)
		ctx, s := storetest.Context(t), storetest.OpenEncrypted(t, url)
		storeRows(t, s, m, all)
		_, hold := storetest.Acquire(t, s, m.Cliente, 10)
		_, err := s.DB.Exec(ctx, "UPDATE clientes SET desired = 'running'")
		storetest.Must(t, errors.Join(err, s.Eraser.DeleteUnpaired(ctx, m.Cliente, hold.Token())))

		runEraser(t, s)
		if found, err := s.Eraser.EraseRemains(ctx, m.Cliente); !found || err != nil {
			t.Errorf("got %v, %v; want the import to be found", found, err)
		}
		if _, stage, err := s.Importer.FindMove(ctx, m.JID.String()); stage != importexport.None || err != nil {
			t.Errorf("the import has stage %q (%v), but its key is gone", stage, err)
		}
		if devices := storetest.Column(t, s, "SELECT jid FROM whatsmeow_device"); len(devices) > 0 {
			t.Errorf("the devices %v are left", devices)
		}
	})
}
