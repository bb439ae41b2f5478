package dump

import (
	"context"
	"database/sql"
	"errors"

	"session-manager/node/account"
	"session-manager/node/importexport"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/purge"
	"session-manager/node/store/seal"
)

// Exporter hands accounts over to another gateway. It implements importexport.ExportStore.
type Exporter struct {
	transfer
	contacts *contacts.Directory
}

// NewExporter returns an Exporter for db.
func NewExporter(db *database.Client, keyring *seal.Keyring, directory *contacts.Directory) *Exporter {
	return &Exporter{transfer{db, keyring}, directory}
}

// FindExport completes m with the JID of the device to export. stage is importexport.Exporting or importexport.Exported
// if an earlier command got that far, and importexport.Here otherwise.
func (ex *Exporter) FindExport(ctx context.Context, m importexport.Move) (found importexport.Move, stage importexport.Stage, err error) {
	found = m
	earlier, stage, err := ex.findMove(ctx, "cliente = $1 AND stage IN ('exporting', 'exported')", int64(m.Cliente))
	if err != nil {
		return m, "", err
	}
	if stage == importexport.Exporting {
		found.JID = earlier.JID
		if earlier.Place != m.Place {
			return m, "", importexport.Rejectf("account %s is being exported to %s; run that command again first", m.Cliente, earlier.Place)
		}
		return found, stage, nil
	}
	var jid sql.NullString
	err = ex.db.QueryRow(ctx, "SELECT jid FROM clientes WHERE cliente = $1", int64(m.Cliente)).Scan(&jid)
	switch {
	case err != nil && !errors.Is(err, sql.ErrNoRows):
		return m, "", ex.db.WrapError(err)
	case !jid.Valid && stage == importexport.Exported && earlier.Place == m.Place:
		found.JID = earlier.JID
		return found, stage, nil
	case !jid.Valid:
		return m, "", importexport.Rejectf("account %s is not linked", m.Cliente)
	}
	if err := found.JID.Scan(jid.String); err != nil {
		return m, "", err
	}
	err = ex.transact(ctx, found, func(_ context.Context, state moveState) error {
		if err := state.checkExport(found); err != nil {
			return err
		}
		return errDryRun
	})
	if !errors.Is(err, errDryRun) {
		return m, "", err
	}
	return found, importexport.Here, nil
}

// BeginExport detaches the device from its account, so that nothing can start it. The device's rows stay.
func (ex *Exporter) BeginExport(ctx context.Context, m importexport.Move) error {
	return ex.transact(ctx, m, func(ctx context.Context, state moveState) error {
		if err := state.checkExport(m); err != nil {
			return err
		}
		if _, err := ex.bumpFence(ctx, m.Cliente, state); err != nil {
			return err
		}
		if err := ex.putMove(ctx, m, importexport.Exporting); err != nil {
			return err
		}
		_, err := ex.db.Exec(ctx, "UPDATE clientes SET jid = NULL WHERE cliente = $1", int64(m.Cliente))
		return err
	})
}

// CheckExport returns an error if another command has taken over the export.
func (ex *Exporter) CheckExport(ctx context.Context, m importexport.Move) error {
	return ex.transact(ctx, m, func(ctx context.Context, _ moveState) error {
		return ex.advance(ctx, m, "UPDATE portings SET run = run WHERE jid = $1 AND run = $2 AND stage = 'exporting'")
	})
}

// checkExport returns an error if the export isn't allowed. A stopped account keeps its owner, so only the reported
// state shows that its session has ended.
func (state moveState) checkExport(m importexport.Move) error {
	switch {
	case state.stage == importexport.Exporting && state.target == m.Cliente:
		return nil
	case state.device != m.JID.String():
		return importexport.Rejectf("account %s is no longer linked as %s", m.Cliente, m.JID)
	case state.desired != account.Stopped:
		return importexport.Rejectf("account %s is running; stop it first (POST /session/stop)", m.Cliente)
	case state.reporter == state.incarnation && state.reporter != "" &&
		(!state.session.Stopped || state.session.State != account.NotInitialized):
		return importexport.Rejectf("account %s is still stopping on node %s; try again in a moment. If that node is gone, "+
			"repeat POST /session/stop", m.Cliente, state.node)
	}
	return nil
}

// EndExport deletes the device, as a logout does. WhatsApp isn't notified, so the device stays linked.
func (ex *Exporter) EndExport(ctx context.Context, m importexport.Move) error {
	device := sql.NullString{String: m.JID.String(), Valid: true}
	err := ex.transact(ctx, m, func(ctx context.Context, state moveState) error {
		if state.stage != importexport.Exporting {
			return nil // already done
		}
		if _, err := ex.db.Exec(ctx, "UPDATE portings SET stage = 'exported' WHERE jid = $1", m.JID.String()); err != nil {
			return err
		}
		if _, err := ex.db.Exec(ctx, "DELETE FROM states WHERE cliente = $1", int64(m.Cliente)); err != nil {
			return err
		}
		return purge.MarkDeviceDeleted(ctx, ex.db, device)
	})
	if err == nil {
		purge.DeleteDeviceBriefly(ctx, ex.db, device)
	}
	return err
}

// UndoExport reattaches the device to its account, which stays stopped, unless another command has taken over the
// export.
func (ex *Exporter) UndoExport(ctx context.Context, m importexport.Move) error {
	return ex.transact(ctx, m, func(ctx context.Context, state moveState) error {
		if state.stage != importexport.Exporting || state.device != "" {
			return nil
		}
		// End a session that was started meanwhile. It shows a QR code, and a scan would link another device to the account.
		if _, err := ex.bumpFence(ctx, m.Cliente, state); err != nil {
			return err
		}
		if err := ex.advance(ctx, m, "DELETE FROM portings WHERE jid = $1 AND run = $2"); err != nil {
			return err
		}
		_, err := ex.db.Exec(ctx, "UPDATE clientes SET jid = $2 WHERE cliente = $1", int64(m.Cliente), m.JID.String())
		return err
	})
}
