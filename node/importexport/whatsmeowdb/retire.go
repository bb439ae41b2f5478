package whatsmeowdb

import (
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/types"
)

// Retire deletes the account from the gateway's databases. It fails if the gateway is running, or has run since the
// account was read, because the gateway's keys are then newer than the imported ones.
func (s *source) Retire(ctx context.Context, account types.JID) error {
	if len(s.gateways) > 1 {
		// Only the second database may have newer keys, so check both before deleting from the first.
		err := s.updateEach(ctx, account, func(ctx context.Context, live *dbutil.Database, read *[sha256.Size]byte) error {
			_, err := checkUnchanged(ctx, live, account.String(), read)
			return err
		})
		if err != nil {
			return err
		}
	}
	return s.updateEach(ctx, account, func(ctx context.Context, live *dbutil.Database, read *[sha256.Size]byte) error {
		return remove(ctx, live, account.String(), read)
	})
}

// updateEach calls do with each database in a transaction. The main database comes first, because the gateway doesn't
// use the other one without it. read is the digest of the account's ratchets when they were read, or nil.
func (s *source) updateEach(
	ctx context.Context, account types.JID, do func(ctx context.Context, live *dbutil.Database, read *[sha256.Size]byte) error,
) error {
	for i, g := range s.gateways {
		var read *[sha256.Size]byte
		if digests := s.digests[account]; digests != nil {
			read = &digests[i]
		}
		if err := g.checkIdle(ctx); err != nil {
			return err
		}
		live, err := g.openLive(ctx)
		if err != nil {
			return fmt.Errorf("%s: %w", g.name, err)
		}
		err = live.DoTxn(ctx, nil, func(ctx context.Context) error {
			if err := relaxTimeouts(ctx, live); err != nil {
				return err
			}
			return do(ctx, live, read)
		})
		if err = errors.Join(err, live.Close()); err != nil {
			return fmt.Errorf("%s still has %s: don't start the other gateway before this command has succeeded: %w", g.name, account, err)
		}
	}
	return nil
}

// checkUnchanged returns an error if the ratchets differ from those that were read. It also returns the account's JID
// as the gateway stores it: schemas before version 5 have ".0" after the number.
func checkUnchanged(ctx context.Context, live *dbutil.Database, account string, read *[sha256.Size]byte) (storedJID string, err error) {
	err = live.QueryRow(ctx, "SELECT jid FROM whatsmeow_device WHERE REPLACE(jid, '.0', '') = $1", account).Scan(&storedJID)
	if errors.Is(err, sql.ErrNoRows) {
		return account, nil
	}
	if err != nil || read == nil {
		return storedJID, err
	}
	now, err := ratchetDigest(ctx, live, storedJID)
	if err == nil && now != *read {
		err = errors.New("the other gateway has run since the account was read; stop it and run this command again")
	}
	return storedJID, err
}

func remove(ctx context.Context, live *dbutil.Database, account string, read *[sha256.Size]byte) error {
	storedJID, err := checkUnchanged(ctx, live, account, read)
	if err != nil {
		return err
	}
	columns, err := columnsOf(ctx, live)
	if err != nil {
		return err
	}
	if columns["privacy_tokens"] != nil { // no foreign key deletes these with the device
		if _, err := live.Exec(ctx, "DELETE FROM whatsmeow_privacy_tokens WHERE our_jid = $1", storedJID); err != nil {
			return err
		}
	}
	_, err = live.Exec(ctx, "DELETE FROM whatsmeow_device WHERE jid = $1", storedJID)
	return err
}
