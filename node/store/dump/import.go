package dump

import (
	"context"
	"errors"
	"math"
	"time"

	"session-manager/node/account"
	"session-manager/node/importexport"
	"session-manager/node/store/database"
	"session-manager/node/store/device"
	"session-manager/node/store/purge"
)

// Importer stores accounts that come from another gateway. It implements importexport.ImportStore.
type Importer struct{ transfer }

// NewImporter returns an Importer for db.
func NewImporter(db *database.Client) *Importer { return &Importer{transfer{db}} }

// Moved returns the move of an account, by its phone number or its whole JID. Of several devices it chooses one that is on its way, or else
// is here. The stage is importexport.None if there is none.
func (im *Importer) Moved(ctx context.Context, name string) (m importexport.Move, stage importexport.Stage, err error) {
	return im.findMove(ctx, "jid = $1 OR jid LIKE $1 || ':%@%' OR jid LIKE $1 || '@%'", name)
}

// CheckImport returns how far an import has come, or why it is refused. It changes nothing.
func (im *Importer) CheckImport(ctx context.Context, m importexport.Move) (stage importexport.Stage, err error) {
	err = im.moving(ctx, m, func(_ context.Context, now standing) error {
		if stage, err = now.checkImport(m); err != nil {
			return err
		}
		return errLook
	})
	if errors.Is(err, errLook) {
		err = nil
	}
	return stage, err
}

// BeginImport prepares the cliente for an account. What an earlier attempt has stored is deleted, because the other gateway may have run
// since.
func (im *Importer) BeginImport(ctx context.Context, m importexport.Move) error {
	err := im.moving(ctx, m, func(ctx context.Context, now standing) error {
		stage, err := now.checkImport(m)
		if err != nil {
			return err
		}
		if stage == importexport.Here {
			return alreadyHere(m, m.Cliente)
		}
		if _, err := im.db.Exec(ctx, "UPDATE clientes SET jid = NULL, desired = 'stopped' WHERE cliente = $1", int64(m.Cliente)); err != nil {
			return err
		}
		if err := im.putMove(ctx, m, importexport.Copying); err != nil {
			return err
		}
		if _, err := im.db.Exec(ctx, "DELETE FROM states WHERE cliente = $1", int64(m.Cliente)); err != nil {
			return err
		}
		if err := device.DeleteChatState(ctx, im.db, m.Cliente); err != nil {
			return err
		}
		_, err = im.db.Exec(ctx, "INSERT INTO forgotten_devices (jid) VALUES ($1) ON CONFLICT DO NOTHING", m.JID.String())
		return err
	})
	for gone := int64(database.DeleteBatchSize); err == nil && gone == database.DeleteBatchSize; {
		gone, err = purge.DeleteDeviceBatch(ctx, im.db, m.JID.String(), database.DeleteBatchSize)
	}
	return err
}

// EndImport records that all rows are stored.
func (im *Importer) EndImport(ctx context.Context, m importexport.Move) error {
	return im.moving(ctx, m, func(ctx context.Context, now standing) error {
		if _, err := now.checkImport(m); err != nil { // somebody has started the cliente: the other gateway keeps the account
			return err
		}
		return im.advance(ctx, m, "UPDATE portings SET stage = 'stored' WHERE jid = $1 AND run = $2 AND stage = 'copying'")
	})
}

// StartImported gives the stored account to its cliente, and lets it run. An earlier command may have stored it. shared is how long the
// other gateway may still use the keys: a conflict with it then stops the account (see SharedUntil). A negative value has no end.
func (im *Importer) StartImported(ctx context.Context, m importexport.Move, shared time.Duration) error {
	until := int64(math.MaxInt64)
	if shared >= 0 {
		until = database.Micros(time.Now().Add(shared))
	}
	return im.moving(ctx, m, func(ctx context.Context, now standing) error {
		if _, err := now.checkImport(m); err != nil {
			return err
		}
		token, err := im.fenceOff(ctx, m.Cliente, now)
		if err != nil {
			return err
		}
		n, err := database.RowsAffected(im.db.Exec(ctx,
			`UPDATE portings SET stage = 'started', cliente = $2, generation = $3, revision = $4, shared_until = $5
			WHERE jid = $1 AND stage = 'stored'`, m.JID.String(), int64(m.Cliente), token.Generation, token.Revision, until))
		if err != nil {
			return err
		}
		if n == 0 {
			return anotherCommand(m)
		}
		if now.target != m.Cliente { // an earlier command has stored the numbers behind LIDs for another cliente
			if _, err := im.db.Exec(ctx, `INSERT INTO known_numbers (cliente, lid, pn) SELECT $1, k.lid, k.pn FROM known_numbers k
				WHERE k.cliente = $2 ON CONFLICT (cliente, lid) DO NOTHING`, int64(m.Cliente), int64(now.target)); err != nil {
				return err
			}
		}
		_, err = im.db.Exec(ctx, "UPDATE clientes SET jid = $2, paired = true, desired = 'running', restriction = 0 WHERE cliente = $1",
			int64(m.Cliente), m.JID.String())
		return err
	})
}

// checkImport returns how far the import has come, or why it is refused.
func (now standing) checkImport(m importexport.Move) (importexport.Stage, error) {
	switch {
	case now.other != 0:
		return "", alreadyHere(m, now.other)
	case now.stage == importexport.Exporting:
		return "", importexport.Refuse("%s is being exported to %s: repeat that command first", m.JID, now.place)
	case now.desired == account.Deleted:
		return "", importexport.Refuse("cliente %s is being deleted: try again in a minute", m.Cliente)
	case now.device == m.JID.String():
		if now.stage == importexport.Started && now.target == m.Cliente && now.taken == now.token {
			return importexport.Started, nil
		}
		return importexport.Here, nil
	case now.device != "":
		return "", importexport.Refuse("cliente %s is paired as %s: choose another number, or log it out first", m.Cliente, now.device)
	case now.exists && now.desired == account.Running && now.reporter != "":
		return "", importexport.Refuse("cliente %s is waiting for its QR code at node %s: stop it first (POST /session/stop)",
			m.Cliente, now.node)
	case now.stage == importexport.Started || now.stage == importexport.Exported: // the account was logged out, deleted or exported since
		return importexport.None, nil
	}
	return now.stage, nil
}

func alreadyHere(m importexport.Move, c any) error {
	return importexport.Refuse("%s is already here, as cliente %v: a second import would set its keys back", m.JID, c)
}
