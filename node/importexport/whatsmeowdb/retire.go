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

// Retire deletes the account from the gateway's databases. It fails if the gateway runs, or has run since the account was
// read: then its keys there are newer than those that were read.
func (s *source) Retire(ctx context.Context, account types.JID) error {
	if len(s.gateways) > 1 {
		// The second database may be the only one with newer keys. Look at it while the first still has the account.
		err := s.change(ctx, account, func(ctx context.Context, live *dbutil.Database, read *[sha256.Size]byte) error {
			_, err := find(ctx, live, account.String(), read)
			return err
		})
		if err != nil {
			return err
		}
	}
	return s.change(ctx, account, func(ctx context.Context, live *dbutil.Database, read *[sha256.Size]byte) error {
		return remove(ctx, live, account.String(), read)
	})
}

// change calls do with each database in a transaction, the main one first: without it, the gateway doesn't use the other. read is a digest
// of the ratchets that were read of the account, or nil.
func (s *source) change(
	ctx context.Context, account types.JID, do func(ctx context.Context, live *dbutil.Database, read *[sha256.Size]byte) error,
) error {
	for i, g := range s.gateways {
		var read *[sha256.Size]byte
		if digests := s.ratchets[account]; digests != nil {
			read = &digests[i]
		}
		if err := g.idle(ctx); err != nil {
			return err
		}
		live, err := g.live(ctx)
		if err != nil {
			return fmt.Errorf("%s: %w", g.name, err)
		}
		err = live.DoTxn(ctx, nil, func(ctx context.Context) error {
			if err := patient(ctx, live); err != nil {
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

// find returns the account's JID as the gateway writes it: schemas before version 5 have ".0" after the number. It fails if the ratchets
// are not those that were read.
func find(ctx context.Context, live *dbutil.Database, account string, read *[sha256.Size]byte) (there string, err error) {
	err = live.QueryRow(ctx, "SELECT jid FROM whatsmeow_device WHERE REPLACE(jid, '.0', '') = $1", account).Scan(&there)
	if errors.Is(err, sql.ErrNoRows) {
		return account, nil
	}
	if err != nil || read == nil {
		return there, err
	}
	now, err := ratchets(ctx, live, there)
	if err == nil && now != *read {
		err = errors.New("the other gateway has run since the account was read: stop it, and repeat this command")
	}
	return there, err
}

func remove(ctx context.Context, live *dbutil.Database, account string, read *[sha256.Size]byte) error {
	there, err := find(ctx, live, account, read)
	if err != nil {
		return err
	}
	has, err := columnsOf(ctx, live)
	if err != nil {
		return err
	}
	if has["privacy_tokens"] != nil { // it doesn't refer to the device
		if _, err := live.Exec(ctx, "DELETE FROM whatsmeow_privacy_tokens WHERE our_jid = $1", there); err != nil {
			return err
		}
	}
	_, err = live.Exec(ctx, "DELETE FROM whatsmeow_device WHERE jid = $1", there)
	return err
}
