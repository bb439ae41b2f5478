package device

import (
	"context"
	"database/sql"
	_ "embed"
	"fmt"
	"runtime/pprof"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"
	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/proto/waAdv"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/util/keys"
	waLog "go.mau.fi/whatsmeow/util/log"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/eventlog"
)

//go:embed statements/device.sql
var deviceSQL string

// deviceExtras is what device.sql returns along with the device.
type deviceExtras struct {
	keys        StoredKeys
	prekeys     int
	lastEvent   int64
	hasLegacy   bool
	status      sql.NullString
	openSends   []byte
	quarantine  quarantine
	desired     account.Desired
	erasedAt    int64
	settings    sql.NullString
	timers      []byte
	hasChunks   bool
	sharedUntil int64
	questions   []byte
	follows     bool // the account follows an app state collection
	snapshot    sql.NullString
}

// scanDevice returns the device in a row of device.sql, without stores or private keys. A test compares the loaded device with what
// whatsmeow's own store reads from that row. It returns the account even with an error.
func scanDevice(row dbutil.Scannable) (c ownership.Cliente, device *wastore.Device, extras deviceExtras, err error) {
	d := wastore.Device{Log: waLog.Noop, SignedPreKey: &keys.PreKey{}, Account: &waAdv.ADVSignedDeviceIdentity{}}
	var noise, identity, signed, adv, signature []byte
	var facebook uuid.NullUUID
	err = row.Scan(&c, &d.ID, &d.LID, &d.RegistrationID, &noise, &identity,
		&signed, &d.SignedPreKey.KeyID, &signature,
		&adv, &d.Account.Details, &d.Account.AccountSignature, &d.Account.AccountSignatureKey, &d.Account.DeviceSignature,
		&d.Platform, &d.BusinessName, &d.PushName, &facebook, &d.LIDMigrationTimestamp, &d.CompanionMetaNonce, &extras.keys.Sealed,
		&extras.prekeys, &extras.lastEvent, &extras.hasLegacy, &extras.status, &extras.openSends,
		&extras.quarantine.left, &extras.quarantine.cause, &extras.desired, &extras.erasedAt, &extras.settings, &extras.timers, &extras.hasChunks,
		&extras.sharedUntil, &extras.questions, &extras.follows, &extras.snapshot)
	if err != nil {
		return c, nil, extras, err
	}
	if len(signature) != 64 {
		return c, nil, extras, fmt.Errorf("device %s: %w", d.ID, sqlstore.ErrInvalidLength)
	}
	extras.keys.Columns = [][]byte{noise, identity, signed, adv}
	d.SignedPreKey.Signature = (*[64]byte)(signature)
	d.FacebookUUID = facebook.UUID
	return c, &d, extras, nil
}

// batchReader reads the devices of accounts that start together in one statement. Requests that arrive during a read
// are served by the next one. So each statement begins after the fences of its accounts were raised (protocol rule 3).
type batchReader struct {
	db       *database.Client
	maxReads int                                                     // maximum number of concurrent statements
	timeout  *time.Duration                                          // time limit of a statement; see Store.BatchTimeout
	query    func(ctx context.Context, batch []*deviceRequest) error // queryDevices, except in tests

	mu      sync.Mutex // guards the fields below
	pending []*deviceRequest
	reading int // running statements
}

type deviceRequest struct {
	cliente    ownership.Cliente
	device     *wastore.Device
	extras     deviceExtras
	err        error // sql.ErrNoRows if there is no device
	retryAlone bool  // the batch failed, perhaps because of another device, so read this one separately
	done       chan struct{}
}

// MaxLoadBatch limits the devices in one statement, and so how long each waits for the others.
const MaxLoadBatch = 100

func newBatchReader(db *database.Client, timeout *time.Duration) *batchReader {
	d := &batchReader{db: db, maxReads: 4, timeout: timeout}
	d.query = d.queryDevices
	if db.Kind() == "sqlite" {
		d.maxReads = 1 // SQLite has only two connections for reads
	}
	return d
}

// read returns the device of an account, without stores or private keys.
func (d *batchReader) read(ctx context.Context, c ownership.Cliente) (*wastore.Device, deviceExtras, error) {
	r := &deviceRequest{cliente: c, done: make(chan struct{})}
	d.mu.Lock()
	d.pending = append(d.pending, r)
	if d.reading < d.maxReads {
		d.reading++
		go d.run()
	}
	d.mu.Unlock()
	select {
	case <-r.done:
	case <-ctx.Done():
		return nil, deviceExtras{}, context.Cause(ctx)
	}
	if r.retryAlone { // a panic here is reported with this account's label
		ctx, cancel := context.WithTimeout(ctx, d.db.Timeout)
		defer cancel()
		if err := d.query(ctx, []*deviceRequest{r}); err != nil {
			return nil, deviceExtras{}, err
		}
	}
	return r.device, r.extras, r.err
}

// run serves requests until none is left.
func (d *batchReader) run() {
	pprof.SetGoroutineLabels(context.Background()) // inherited from the first account
	for {
		d.mu.Lock()
		batch := d.nextBatch()
		if len(batch) == 0 {
			d.reading--
		}
		d.mu.Unlock()
		if len(batch) == 0 {
			return
		}
		d.serve(batch)
	}
}

// nextBatch removes and returns the requests for the next statement, at most one per account. The caller holds mu.
func (d *batchReader) nextBatch() (batch []*deviceRequest) {
	seen := make(map[ownership.Cliente]bool)
	d.pending = slices.DeleteFunc(d.pending, func(r *deviceRequest) bool {
		if len(batch) == MaxLoadBatch || seen[r.cliente] {
			return false
		}
		seen[r.cliente], batch = true, append(batch, r)
		return true
	})
	return batch
}

// serve reads the devices of a batch. If that fails, each caller reads its own, so a slow or unreadable device affects
// no other account.
func (d *batchReader) serve(batch []*deviceRequest) {
	ctx, cancel := context.WithTimeout(context.Background(), *d.timeout)
	defer cancel()
	err := database.CatchPanic(func() error { return d.query(ctx, batch) })
	for _, r := range batch {
		if err != nil {
			r.device, r.err, r.retryAlone = nil, err, !database.IsConnectError(err)
		}
		close(r.done)
	}
}

// queryDevices reads the devices of a batch. No account may occur twice.
func (d *batchReader) queryDevices(ctx context.Context, batch []*deviceRequest) error {
	requests, clientes := make(map[ownership.Cliente]*deviceRequest, len(batch)), make([]int64, len(batch))
	for i, r := range batch {
		requests[r.cliente], clientes[i], r.err = r, int64(r.cliente), sql.ErrNoRows
	}
	first, last := chunkKeyRange()
	args := append(append([]any{clientes}, eventlog.OpenSendParams(time.Now())...), MaxTimers, first, last, eventlog.MaxQuestions)
	rows, err := d.db.Query(ctx, deviceSQL, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		cliente, device, extras, err := scanDevice(rows)
		r := requests[cliente]
		if r == nil { // even the account ID is unreadable
			return err
		}
		r.device, r.extras, r.err = device, extras, err // an unreadable row affects only its account
	}
	return rows.Err()
}
