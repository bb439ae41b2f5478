package database

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/prometheus/client_golang/prometheus"
)

// tableSizeInterval is how often the tables are measured. A scrape doesn't do it, because it must work while the database hangs.
const tableSizeInterval = 5 * time.Minute

// Metrics exports the load on a DB and the sizes of its tables.
type Metrics struct {
	db         *DB
	tableSizes *prometheus.GaugeVec
}

// NewMetrics registers the metrics of db.
func NewMetrics(db *DB, r prometheus.Registerer) *Metrics {
	waits := prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "session_manager_store_pool_waits_total",
		Help: "Times that a statement or transaction had to wait for a database connection.",
	}, func() float64 {
		count, _ := db.poolWaits()
		return float64(count)
	})
	waitTime := prometheus.NewCounterFunc(prometheus.CounterOpts{
		Name: "session_manager_store_pool_wait_seconds_total",
		Help: "Time spent waiting for a database connection. On Postgres, waits that time out are left out.",
	}, func() float64 {
		_, total := db.poolWaits()
		return total.Seconds()
	})
	tableSizes := prometheus.NewGaugeVec(prometheus.GaugeOpts{
		Name: "session_manager_store_table_bytes",
		Help: "Size of each Postgres table with its indexes, measured every 5 minutes. Every node reports all tables, so use max().",
	}, []string{"table"})

	r.MustRegister(waits, waitTime, tableSizes, db.config.timer.durations)
	return &Metrics{db: db, tableSizes: tableSizes}
}

// poolWaits returns how often and for how long callers have waited for a connection.
func (d *DB) poolWaits() (count int64, total time.Duration) {
	queued := time.Duration(d.queue.waited.Load())
	if d.Kind == "postgres" {
		stat := d.pool.Stat()
		return stat.EmptyAcquireCount() + stat.CanceledAcquireCount(), queued + stat.EmptyAcquireWaitTime()
	}

	writes := d.Stats()
	reads := d.Reads.Stats()
	return writes.WaitCount + reads.WaitCount, queued + writes.WaitDuration + reads.WaitDuration
}

// Run measures the tables periodically until ctx is done. It does nothing on SQLite, which would have to read the whole file.
func (m *Metrics) Run(ctx context.Context) {
	if m.db.Kind != "postgres" {
		return
	}

	for ctx.Err() == nil {
		m.measureTables(ctx)
		select {
		case <-ctx.Done():
		case <-time.After(tableSizeInterval):
		}
	}
}

// measureTables updates the sizes. If the database fails, they keep their values.
func (m *Metrics) measureTables(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, StatementTimeout)
	defer cancel()

	rows, err := m.db.pool.Query(ctx, `SELECT relname, coalesce(pg_total_relation_size(c.oid), 0)
		FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind = 'r' AND nspname = current_schema()`)
	if err != nil {
		return
	}

	var table string
	var size int64
	_, _ = pgx.ForEachRow(rows, []any{&table, &size}, func() error {
		m.tableSizes.WithLabelValues(table).Set(float64(size))
		return nil
	})
}

// statementTimer is a pgx.QueryTracer that measures statements, including the COMMIT of a transaction.
type statementTimer struct{ durations prometheus.Histogram }

func newStatementTimer() statementTimer {
	return statementTimer{prometheus.NewHistogram(prometheus.HistogramOpts{
		Name:    "session_manager_store_statement_seconds",
		Help:    "Duration of Postgres statements and commits. It includes the wait for a standby, but not the wait for a connection.",
		Buckets: prometheus.ExponentialBuckets(0.0005, 2, 15), // up to StatementTimeout
	})}
}

type statementStartKey struct{}

// TraceQueryStart records when a statement starts.
func (statementTimer) TraceQueryStart(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryStartData) context.Context {
	return context.WithValue(ctx, statementStartKey{}, time.Now())
}

// TraceQueryEnd observes the duration of a statement.
func (t statementTimer) TraceQueryEnd(ctx context.Context, _ *pgx.Conn, _ pgx.TraceQueryEndData) {
	if start, ok := ctx.Value(statementStartKey{}).(time.Time); ok {
		t.durations.Observe(time.Since(start).Seconds())
	}
}
