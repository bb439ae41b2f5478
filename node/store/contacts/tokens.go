package contacts

import (
	"context"

	"session-manager/node/ownership"
	"session-manager/node/store/seal"
)

// HaveTokens returns the set of those JIDs from which an account has a privacy token.
func (d *Directory) HaveTokens(ctx context.Context, c ownership.Cliente, jids []string) (map[string]bool, error) {
	device, err := d.DeviceJID(ctx, c)
	if err != nil {
		return nil, d.db.WrapError(err)
	}

	// whatsmeow stores an empty token for a person to whom the account has issued its own. That one may be encrypted too.
	rows, err := d.queryPairs(ctx, `SELECT our_jid, their_jid FROM whatsmeow_privacy_tokens
		WHERE our_jid = $1::text AND their_jid = ANY (ARRAY(SELECT unnest($2::text[]))) AND length(token) NOT IN (0, $3::bigint)`,
		device, jids, int64(seal.Overhead))
	found := make(map[string]bool, len(rows))
	for _, row := range rows {
		found[row[1]] = true
	}
	return found, err
}
