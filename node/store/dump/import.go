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
	"session-manager/node/store/seal"
)

// Importer stores accounts that come from another gateway. It implements importexport.ImportStore.
type Importer struct{ transfer }

// NewImporter returns an Importer for db.
func NewImporter(db *database.Client, keyring *seal.Keyring) *Importer {
	return &Importer{transfer{db, keyring}}
}

// FindMove returns the move of a device, by its phone number or its whole JID. Among several devices it prefers one
// whose move is unfinished, and then one that is assigned to an account. The stage is importexport.None if there is no
// move.
func (im *Importer) FindMove(ctx context.Context, name string) (m importexport.Move, stage importexport.Stage, err error) {
	return im.findMove(ctx, "jid = $1 OR jid LIKE $1 || ':%@%' OR jid LIKE $1 || '@%'", name)
}

// CheckImport returns the stage of an import, or an error if it isn't allowed. It changes nothing.
func (im *Importer) CheckImport(ctx context.Context, m importexport.Move) (stage importexport.Stage, err error) {
	err = im.transact(ctx, m, func(_ context.Context, state moveState) error {
		if stage, err = state.checkImport(m); err != nil {
			return err
		}
		return errDryRun
	})
	if errors.Is(err, errDryRun) {
		err = nil
	}
	return stage, err
}

// BeginImport prepares the account for a device. It deletes the rows of an earlier attempt, because the other gateway
// may have run since.
func (im *Importer) BeginImport(ctx context.Context, m importexport.Move) error {
	err := im.transact(ctx, m, func(ctx context.Context, state moveState) error {
		stage, err := state.checkImport(m)
		if err != nil {
			return err
		}
		if stage == importexport.Here {
			return errAlreadyImported(m, m.Cliente)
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
	for deleted := int64(database.DeleteBatchSize); err == nil && deleted == database.DeleteBatchSize; {
		deleted, err = purge.DeleteDeviceBatch(ctx, im.db, m.JID.String(), database.DeleteBatchSize)
	}
	return err
}

// EndImport records that all rows are stored.
func (im *Importer) EndImport(ctx context.Context, m importexport.Move) error {
	return im.transact(ctx, m, func(ctx context.Context, state moveState) error {
		if _, err := state.checkImport(m); err != nil { // the account was started in the meantime, so the other gateway keeps the device
			return err
		}
		return im.advance(ctx, m, "UPDATE portings SET stage = 'stored' WHERE jid = $1 AND run = $2 AND stage = 'copying'")
	})
}

// StartImported assigns the stored device to its account, and lets the account run. An earlier command may have stored
// the device. shared is how long the other gateway may still use the keys, or negative for no limit. During that time,
// a conflict with the other gateway stops the account (see device.Container.SharedUntil).
func (im *Importer) StartImported(ctx context.Context, m importexport.Move, shared time.Duration) error {
	until := int64(math.MaxInt64)
	if shared >= 0 {
		until = database.Micros(time.Now().Add(shared))
	}
	return im.transact(ctx, m, func(ctx context.Context, state moveState) error {
		if _, err := state.checkImport(m); err != nil {
			return err
		}
		token, err := im.bumpFence(ctx, m.Cliente, state)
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
			return errTakenOver(m)
		}
		if state.target != m.Cliente { // an earlier command stored the device and its known pairs for another account
			if err := im.resealDevice(ctx, m, state.target); err != nil {
				return err
			}
			if _, err := im.db.Exec(ctx, `INSERT INTO known_numbers (cliente, lid, pn) SELECT $1, k.lid, k.pn FROM known_numbers k
				WHERE k.cliente = $2 ON CONFLICT (cliente, lid) DO NOTHING`, int64(m.Cliente), int64(state.target)); err != nil {
				return err
			}
		}
		_, err = im.db.Exec(ctx, "UPDATE clientes SET jid = $2, paired = true, desired = 'running', restriction = 0 WHERE cliente = $1",
			int64(m.Cliente), m.JID.String())
		if err != nil {
			return err
		}
		return device.FinishLink(ctx, im.db, m.Cliente, m.JID)
	})
}

// checkImport returns the stage of the import, or an error if it isn't allowed.
func (state moveState) checkImport(m importexport.Move) (importexport.Stage, error) {
	switch {
	case state.other != 0:
		return "", errAlreadyImported(m, state.other)
	case state.stage == importexport.Exporting:
		return "", importexport.Rejectf("%s is being exported to %s; run that command again first", m.JID, state.place)
	case state.desired == account.Deleted:
		return "", importexport.Rejectf("account %s is being deleted; try again in a minute", m.Cliente)
	case state.device == m.JID.String():
		if state.stage == importexport.Started && state.target == m.Cliente && state.startToken == state.token {
			return importexport.Started, nil
		}
		return importexport.Here, nil
	case state.device != "":
		return "", importexport.Rejectf("account %s is linked as %s; choose another account ID, or log it out first", m.Cliente, state.device)
	case state.exists && state.desired == account.Running && state.reporter != "":
		return "", importexport.Rejectf("account %s is waiting for a QR scan on node %s; stop it first (POST /session/stop)",
			m.Cliente, state.node)
	case state.stage == importexport.Started || state.stage == importexport.Exported: // the account was logged out, deleted or exported since
		return importexport.None, nil
	}
	return state.stage, nil
}

func errAlreadyImported(m importexport.Move, c any) error {
	return importexport.Rejectf("%s was already imported as account %v; importing it again would roll back its keys", m.JID, c)
}
