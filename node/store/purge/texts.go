package purge

import (
	"context"
	_ "embed"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/store/database"
)

var (
	//go:embed statements/devices_with_texts.sql
	devicesWithTextsSQL string
	//go:embed statements/prune_texts.sql
	pruneTextsSQL string
)

// maxDevicesPerBatch is the maximum number of devices whose texts one statement deletes.
const maxDevicesPerBatch = 100

// PruneTexts takes one step of a pass over the devices that have texts, because no index finds the texts of all devices by age. It deletes
// at most limit texts that are older than age by the database's clock. The rows in sends stay, with their hashes.
//
// after is the position of the pass, which starts at "" and which PruneTexts advances. more is false once the pass is complete.
func (p *Pruner) PruneTexts(ctx context.Context, after *string, age time.Duration, limit int) (deleted int64, more bool, err error) {
	now, err := p.db.Now(ctx)
	if err != nil {
		return 0, false, err
	}
	rows, err := p.db.Query(ctx, devicesWithTextsSQL, *after, maxDevicesPerBatch)
	devices, err := dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[string], err).AsList()
	if err == nil && len(devices) > 0 {
		deleted, err = database.RowsAffected(p.db.Exec(database.Typed(ctx), pruneTextsSQL, now.Add(-age).UnixMilli(), int64(limit), devices))
	}
	switch {
	case err != nil:
		return 0, false, p.db.WrapError(err)
	case deleted == int64(limit): // these devices may have more
	case len(devices) == maxDevicesPerBatch:
		*after = devices[len(devices)-1]
	default:
		*after = ""
		return deleted, false, nil
	}
	return deleted, true, nil
}
