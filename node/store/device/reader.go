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
	prekeys   int
	lastEvent int64
	outbox    bool
	status    sql.NullString
	open      []byte
	rest      rest
	desired   account.Desired
	settings  sql.NullString
	timers    []byte
	pieces    bool
	shared    int64
	questions []byte
}

// scanDevice returns the device in a row of device.sql, without stores. A test compares it with what whatsmeow's own
// store reads from that row. It returns the cliente even with an error.
func scanDevice(row dbutil.Scannable) (c ownership.Cliente, device *wastore.Device, extras deviceExtras, err error) {
	d := wastore.Device{Log: waLog.Noop, SignedPreKey: &keys.PreKey{}, Account: &waAdv.ADVSignedDeviceIdentity{}}
	var noise, identity, signed, signature []byte
	var facebook uuid.NullUUID
	err = row.Scan(&c, &d.ID, &d.LID, &d.RegistrationID, &noise, &identity,
		&signed, &d.SignedPreKey.KeyID, &signature,
		&d.AdvSecretKey, &d.Account.Details, &d.Account.AccountSignature, &d.Account.AccountSignatureKey, &d.Account.DeviceSignature,
		&d.Platform, &d.BusinessName, &d.PushName, &facebook, &d.LIDMigrationTimestamp, &d.CompanionMetaNonce,
		&extras.prekeys, &extras.lastEvent, &extras.outbox, &extras.status, &extras.open, &extras.rest.left, &extras.rest.cause,
		&extras.desired, &extras.settings, &extras.timers, &extras.pieces, &extras.shared, &extras.questions)
	if err != nil {
		return c, nil, extras, err
	}
	if len(noise) != 32 || len(identity) != 32 || len(signed) != 32 || len(signature) != 64 {
		return c, nil, extras, fmt.Errorf("device %s: %w", d.ID, sqlstore.ErrInvalidLength)
	}
	pairs := pairsOf([][32]byte{[32]byte(noise), [32]byte(identity), [32]byte(signed)})
	d.NoiseKey, d.IdentityKey, d.SignedPreKey.KeyPair = &pairs[0], &pairs[1], pairs[2]
	d.SignedPreKey.Signature = (*[64]byte)(signature)
	d.FacebookUUID = facebook.UUID
	return c, &d, extras, nil
}

// batchReader reads the devices of accounts that start together in one statement. Requests that arrive during a read are answered by the
// next one. So each statement begins after the fences of its accounts were raised (protocol rule 3).
type batchReader struct {
	db       *database.Client
	maxReads int                                                   // maximum number of concurrent statements
	timeout  *time.Duration                                        // time limit of a statement; see Store.BatchTimeout
	query    func(ctx context.Context, lot []*deviceRequest) error // queryDevices, except in tests

	mu      sync.Mutex // guards what follows
	waiting []*deviceRequest
	reading int // running statements
}

type deviceRequest struct {
	cliente ownership.Cliente
	device  *wastore.Device
	extras  deviceExtras
	err     error // sql.ErrNoRows if there is no device
	alone   bool  // the statement failed, maybe because of another device: read this one by itself
	done    chan struct{}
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

// read returns the device of a cliente, without stores.
func (d *batchReader) read(ctx context.Context, c ownership.Cliente) (*wastore.Device, deviceExtras, error) {
	r := &deviceRequest{cliente: c, done: make(chan struct{})}
	d.mu.Lock()
	d.waiting = append(d.waiting, r)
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
	if r.alone { // a panic here is reported with this account's label
		ctx, cancel := context.WithTimeout(ctx, d.db.Timeout)
		defer cancel()
		if err := d.query(ctx, []*deviceRequest{r}); err != nil {
			return nil, deviceExtras{}, err
		}
	}
	return r.device, r.extras, r.err
}

// run answers requests until none is left.
func (d *batchReader) run() {
	pprof.SetGoroutineLabels(context.Background()) // inherited from the first account
	for {
		d.mu.Lock()
		lot := d.take()
		if len(lot) == 0 {
			d.reading--
		}
		d.mu.Unlock()
		if len(lot) == 0 {
			return
		}
		d.answer(lot)
	}
}

// take removes and returns the requests for the next statement, at most one per cliente. The caller holds mu.
func (d *batchReader) take() (lot []*deviceRequest) {
	seen := make(map[ownership.Cliente]bool)
	d.waiting = slices.DeleteFunc(d.waiting, func(r *deviceRequest) bool {
		if len(lot) == MaxLoadBatch || seen[r.cliente] {
			return false
		}
		seen[r.cliente], lot = true, append(lot, r)
		return true
	})
	return lot
}

// answer reads the devices of a lot. If that fails, each caller reads its own, so a slow or unreadable device affects no other account.
func (d *batchReader) answer(lot []*deviceRequest) {
	ctx, cancel := context.WithTimeout(context.Background(), *d.timeout)
	defer cancel()
	err := database.CatchPanic(func() error { return d.query(ctx, lot) })
	for _, r := range lot {
		if err != nil {
			r.device, r.err, r.alone = nil, err, !database.Unconnected(err)
		}
		close(r.done)
	}
}

// queryDevices reads the devices of a lot. No cliente may occur twice.
func (d *batchReader) queryDevices(ctx context.Context, lot []*deviceRequest) error {
	requests, clientes := make(map[ownership.Cliente]*deviceRequest, len(lot)), make([]int64, len(lot))
	for i, r := range lot {
		requests[r.cliente], clientes[i], r.err = r, int64(r.cliente), sql.ErrNoRows
	}
	first, last := pieceKeys()
	args := append(append([]any{clientes}, eventlog.OpenSendParams(time.Now())...), MaxTimers, first, last, eventlog.MaxQuestions)
	rows, err := d.db.Query(database.Typed(ctx), deviceSQL, args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	for rows.Next() {
		cliente, device, extras, err := scanDevice(rows)
		r := requests[cliente]
		if r == nil { // even the cliente is unreadable
			return err
		}
		r.device, r.extras, r.err = device, extras, err // an unreadable row affects only its cliente
	}
	return rows.Err()
}
