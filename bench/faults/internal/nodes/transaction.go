package nodes

import (
	"context"
	"errors"
	"fmt"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/quantile"
)

// heldLock is an arbitrary key for the advisory lock that blocks the owner's transaction.
const heldLock = 0x0fa7

// transactionHeld pauses an owner while one of its transactions has an account's fence locked, and measures how much
// later that account is taken over than the owner's others. The transaction is a real send: after it has locked the
// fence, a trigger blocks it on a lock that the harness holds.
func transactionHeld(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	victim, owned, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	c := owned[0]
	lock, err := fx.Audit.DB.Conn(ctx)
	if err != nil {
		return err
	}
	defer lock.Close()
	var process string
	if err := lock.QueryRowContext(ctx, "SELECT incarnation FROM fences WHERE cliente = $1", int64(c)).Scan(&process); err != nil {
		return err
	}
	for _, s := range []string{
		fmt.Sprintf("SELECT pg_advisory_lock(%d)", heldLock),
		fmt.Sprintf(`CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
			IF NEW.cliente = %s AND split_part(current_setting('application_name'), ' ', 2) = '%s' THEN
				PERFORM pg_advisory_xact_lock_shared(%d);
			END IF;
			RETURN NEW;
		END $$`, c, process, heldLock),
		"CREATE TRIGGER hold AFTER INSERT ON sends FOR EACH ROW EXECUTE FUNCTION hold()",
	} {
		if _, err := lock.ExecContext(ctx, s); err != nil {
			return err
		}
	}
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	isBlocked := func(ctx context.Context) (bool, string, error) {
		var n int
		err := lock.QueryRowContext(ctx, `SELECT count(*) FROM pg_locks l JOIN pg_stat_activity a USING (pid)
			WHERE l.locktype = 'advisory' AND NOT l.granted AND split_part(a.application_name, ' ', 2) = $1`, process).Scan(&n)
		return n > 0, "no transaction is blocked", err
	}
	waitCtx, cancel := context.WithTimeoutCause(ctx, harness.RecoveryTimeout, fmt.Errorf("timed out after %v", harness.RecoveryTimeout))
	defer cancel()
	if err := testkit.Await(waitCtx, "a transaction of the owner that holds the fence", isBlocked); err != nil {
		return err
	}
	paused := time.Now()
	if err := victim.Pause(); err != nil {
		return err
	}
	if ok, _, err := isBlocked(ctx); err != nil || !ok {
		return errors.Join(err, errors.New("the transaction ended before its process was paused"), victim.Resume())
	}
	var takenOver []time.Duration
	var late time.Duration
	for _, other := range owned {
		at, err := fx.Timeline.AwaitLogin(waitCtx, other, paused)
		if err != nil {
			return errors.Join(fmt.Errorf("account %s was not taken over: %w", other, err), victim.Resume())
		}
		if other == c {
			late = at.Sub(paused)
		} else {
			takenOver = append(takenOver, at.Sub(paused))
		}
	}
	if err := victim.Resume(); err != nil {
		return err
	}
	r.RecordDurations("failover time of unlocked accounts", takenOver, 0, 0, 0)
	r.Record("failover time of the locked account", harness.Millis(late), "ms")
	r.AtMost("failover delay caused by the lock", harness.Millis(late)-quantile.Ms(takenOver, 1), "ms", 2500)
	for _, n := range fx.Nodes() {
		r.NoteAll(n.Name()+": %s", harness.LogLines(n, "raising the fence timed out"))
	}
	if _, err := lock.ExecContext(ctx, fmt.Sprintf("SELECT pg_advisory_unlock(%d)", heldLock)); err != nil {
		return err
	}
	if err := fx.AwaitRejoin(ctx, victim, r); err != nil {
		return err
	}
	return fx.Finish(ctx, r, l, -1, -1, -1)
}
