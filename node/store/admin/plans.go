package admin

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/settings"
)

// Release 1.0 would ignore a plan, and send for a suspended account.
var planFeature = Feature{Name: "PATCH /session/plan", Version: 2}

// Release 1.1 would apply --transcribe-minutes instead, and delete a plan that has no other limit.
var transcribeLimit = Feature{Name: "the limit transcribe_minutes_per_day", Version: 3}

// Plans stores the plans of accounts. An account's owner reads its plan with the settings.
type Plans struct {
	db       *database.Client
	versions *Versions
}

// NewPlans returns the plans in db.
func NewPlans(db *database.Client, versions *Versions) *Plans {
	return &Plans{db: db, versions: versions}
}

// Plan returns the plan of an account, or the zero Plan if it has none.
func (s *Plans) Plan(ctx context.Context, c ownership.Cliente) (account.Plan, error) {
	var row settings.PlanRow
	err := s.db.QueryRow(ctx, "SELECT "+settings.PlanColumns+" FROM plans WHERE cliente = $1", int64(c)).Scan(row.Fields()...)
	if errors.Is(err, sql.ErrNoRows) {
		return account.Plan{}, nil
	}
	return row.Plan(), s.db.WrapError(err)
}

// ChangePlan applies change to an account's plan while it is locked, and returns the result. change may be called more than once. The
// errors are those of Versions.Require.
func (s *Plans) ChangePlan(ctx context.Context, c ownership.Cliente, change func(*account.Plan)) (plan account.Plan, err error) {
	var rejected error
	err = s.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		if plan, err = s.lock(ctx, c); err != nil {
			return err
		}

		change(&plan)
		if !plan.Suspended {
			plan.SuspendedAt = time.Time{}
		} else if plan.SuspendedAt.IsZero() {
			plan.SuspendedAt = time.Now()
		}

		if plan == (account.Plan{}) {
			_, err := s.db.Exec(ctx, "DELETE FROM plans WHERE cliente = $1", int64(c))
			return err
		}

		feature := planFeature
		if plan.TranscribeMinutes > 0 {
			feature = transcribeLimit
		}
		if rejected = s.versions.Require(ctx, feature); rejected != nil {
			return rejected
		}

		_, err := s.db.Exec(ctx, `UPDATE plans
			SET suspended_at = $2, retention_seconds = $3, storage_bytes = $4, min_send_pace_ms = $5, max_new_chats_per_day = $6,
				transcribe_minutes_per_day = $7
			WHERE cliente = $1`,
			int64(c), database.Micros(plan.SuspendedAt), plan.RetentionSeconds, plan.StorageBytes, plan.MinSendPaceMillis, plan.MaxNewChatsPerDay,
			plan.TranscribeMinutes)
		return err
	})
	if rejected != nil {
		return account.Plan{}, rejected
	}
	return plan, s.db.WrapError(err)
}

// lock returns an account's plan, and locks its row until the transaction ends. It creates the row if it is missing.
func (s *Plans) lock(ctx context.Context, c ownership.Cliente) (account.Plan, error) {
	var row settings.PlanRow
	err := s.db.QueryRow(ctx, "INSERT INTO plans (cliente, "+settings.PlanColumns+`) VALUES ($1, 0, 0, 0, 0, 0, 0)
		ON CONFLICT (cliente) DO UPDATE SET suspended_at = plans.suspended_at RETURNING `+settings.PlanColumns, int64(c)).Scan(row.Fields()...)
	return row.Plan(), err
}

// SuspendedAccounts returns the suspended accounts in ascending order.
func (s *Plans) SuspendedAccounts(ctx context.Context) ([]ownership.Cliente, error) {
	rows, err := s.db.Query(ctx, "SELECT cliente FROM plans WHERE suspended_at > 0 ORDER BY cliente")
	all, err := dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[ownership.Cliente], err).AsList()
	return all, s.db.WrapError(err)
}

// FirstExpiry returns when the first of an account's queued items expires, or the zero time if there is none.
func (s *Plans) FirstExpiry(ctx context.Context, c ownership.Cliente) (time.Time, error) {
	var first int64
	err := s.db.QueryRow(ctx, `SELECT COALESCE(MIN(deadline), 0) FROM outbox_items
		WHERE cliente = $1 AND finished_at = 0 AND message IS NOT NULL`, int64(c)).Scan(&first)
	return database.FromMicros(first), s.db.WrapError(err)
}
