package importexport

import (
	"context"
	"errors"
	"fmt"

	"session-manager/node/ownership"
)

// ExportStore is the part of the credential store that exports use.
type ExportStore interface {
	// FindExport returns the account of m.Cliente. The stage is Exporting or Exported if an earlier command got that
	// far, and Here otherwise.
	FindExport(ctx context.Context, m Move) (Move, Stage, error)
	// BeginExport detaches the device from its account, so that no node can start it.
	BeginExport(ctx context.Context, m Move) error
	ReadRows(ctx context.Context, m Move, put func(Rows) error) error
	// CheckExport returns an error if another command has taken over the export since BeginExport.
	CheckExport(ctx context.Context, m Move) error
	// EndExport deletes the exported device.
	EndExport(ctx context.Context, m Move) error
	// UndoExport reattaches the device to its account.
	UndoExport(ctx context.Context, m Move) error
}

// Export moves accounts from our store to another gateway.
type Export struct {
	Destination Destination
	Store       ExportStore
	Place       string // location of the destination, without a password
	Run         string // identifies this command
}

// Execute exports an account. If the process dies, the account can't be started here, and repeating the command
// finishes the job. The destination commits all rows atomically, so whether it has the account determines what is left
// to do.
func (e *Export) Execute(ctx context.Context, c ownership.Cliente) (Move, error) {
	m, stage, err := e.Store.FindExport(ctx, Move{Cliente: c, Place: e.Place, Run: e.Run})
	if err != nil {
		return m, err
	}
	if stage == Exported {
		return m, nil
	}
	exists, err := e.Destination.Has(ctx, m.JID)
	switch {
	case err != nil:
		return m, err
	case exists && stage == Exporting:
		return m, e.end(ctx, m)
	case exists:
		return m, Rejectf("%s already has the account %s, possibly an old copy; delete it there first", e.Place, m.JID)
	}
	if err := e.Store.BeginExport(ctx, m); err != nil {
		return m, err
	}
	err = e.Destination.Put(ctx, m.JID, func(put func(Rows) error) error {
		if err := e.Store.ReadRows(ctx, m, put); err != nil {
			return err
		}
		return e.Store.CheckExport(ctx, m) // another command may have undone the export
	})
	if err != nil {
		return m, e.undo(ctx, m, err)
	}
	return m, e.end(ctx, m)
}

// end deletes an account that the destination has committed. It ignores cancellation, since it is too late to stop.
func (e *Export) end(ctx context.Context, m Move) error {
	if err := e.Store.EndExport(context.WithoutCancel(ctx), m); err != nil {
		return fmt.Errorf("the export to %s has copied %s; run this command again to delete its keys here: %w", e.Place, m.JID, err)
	}
	return nil
}

// undo restores the account, unless the destination has committed it despite the error.
func (e *Export) undo(ctx context.Context, m Move, cause error) error {
	ctx = context.WithoutCancel(ctx) // an interrupted export is undone, too
	exists, err := e.Destination.Has(ctx, m.JID)
	if err == nil && exists {
		return e.end(ctx, m)
	}
	if err == nil {
		err = e.Store.UndoExport(ctx, m)
	}
	if err != nil {
		return fmt.Errorf("%s is stopped and partly exported to %s; run this command again: %w", m.JID, e.Place, errors.Join(cause, err))
	}
	return cause
}
