package reseal

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/seal"
)

const (
	// confirmTimeout limits the wait for nodes to confirm a mode. A node that was killed takes up to 15 s of it.
	confirmTimeout = time.Minute
	// maxPasses ends a conversion if some process keeps writing the former form. Two passes are the usual number.
	maxPasses = 10
)

// Converter encrypts or decrypts a store.
type Converter struct {
	DB      *database.Client
	Keyring *seal.Keyring // must have the master keys
	// Members returns the nodes that etcd lists. If it is nil, only the nodes that use the database at the moment are checked.
	Members func(context.Context) ([]ownership.Process, error)
	// Progress is called whenever a conversion has advanced. It may be nil.
	Progress func(Progress)
}

// Stage is a step of a conversion.
type Stage int

// The stages, in their order.
const (
	Waiting    Stage = iota // the mode is set, and the nodes must confirm it
	Converting              // the first pass
	Verifying               // later passes
	Wiping                  // unencrypted copies are removed from the unused parts of a SQLite file
)

// Progress describes the state of a conversion.
type Progress struct {
	Stage Stage
	// The remaining fields describe the current table of a pass.
	Table           string
	Read, Converted int64 // rows so far
	IsTableDone     bool
}

// Encrypt encrypts all secrets, and returns the number of rows that it has converted.
//
// Unless all running nodes have the master key, it changes nothing and returns an error that wraps seal.ErrNodesNotReady. If values are
// damaged, it converts all others and returns an error that wraps seal.ErrCorrupt.
func (c *Converter) Encrypt(ctx context.Context) (converted int64, err error) {
	return c.run(ctx, seal.Encrypting, seal.Encrypted)
}

// Decrypt reverses Encrypt, and fails in the same ways. It does nothing if the store isn't encrypted.
func (c *Converter) Decrypt(ctx context.Context) (converted int64, err error) {
	state, err := c.Keyring.Refresh(ctx)
	if err != nil || state.Mode == seal.Plain {
		return 0, c.DB.WrapError(err)
	}
	return c.run(ctx, seal.Decrypting, seal.Plain)
}

func (c *Converter) run(ctx context.Context, during, after seal.Mode) (converted int64, err error) {
	tables, err := secretTables(ctx, c.DB)
	if err != nil {
		return 0, err
	}
	if err := c.checkNodes(ctx); err != nil {
		return 0, err
	}
	if err := c.Keyring.SetMode(ctx, during); err != nil {
		return 0, err
	}
	state := c.Keyring.State()
	if state.Mode != during {
		return 0, errModeChanged
	}
	c.report(Progress{Stage: Waiting})
	if converted, err = c.convertAll(ctx, tables, during.Seals()); err != nil {
		return converted, err
	}
	if during.Seals() && c.DB.Kind() == "sqlite" {
		c.report(Progress{Stage: Wiping})
		if err := c.DB.Pool.Wipe(ctx); err != nil {
			return converted, fmt.Errorf("remove unencrypted copies from the database file: %w", err)
		}
	}
	current, err := c.Keyring.Refresh(ctx)
	switch {
	case err != nil:
		return converted, c.DB.WrapError(err)
	case current.Mode == after: // the same command ran twice, and the other one has finished
		return converted, nil
	case current.Epoch != state.Epoch: // the passes prove nothing if the mode was another one in between
		return converted, errModeChanged
	}
	return converted, c.Keyring.SetMode(ctx, after)
}

var errModeChanged = fmt.Errorf("%w: another encrypt or decrypt command has changed it", seal.ErrModeConflict)

func (c *Converter) checkNodes(ctx context.Context) (err error) {
	var members []ownership.Process
	if c.Members != nil {
		if members, err = c.Members(ctx); err != nil {
			return err
		}
	}
	return c.Keyring.CheckNodes(ctx, members)
}

func (c *Converter) awaitNodes(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, confirmTimeout)
	defer cancel()
	return c.Keyring.AwaitNodes(ctx, c.Members)
}

// convertAll repeats passes until one finds nothing to convert.
//
// The first pass never counts as the last. When a contact's LID becomes known, SQL moves their sessions to another key without changing
// their form, possibly to a place that the pass has already read. A row moves only once, so the next pass finds it, provided that the move
// has been committed. That is why every pass waits for the transactions in progress.
func (c *Converter) convertAll(ctx context.Context, tables []*table, seals bool) (converted int64, err error) {
	for n := range maxPasses {
		if err := c.awaitNodes(ctx); err != nil {
			return converted, err
		}
		p := &pass{Converter: c, seals: seals, stage: Verifying, damaged: make(map[ownership.Cliente]error)}
		if n == 0 {
			p.stage = Converting
		}
		err := p.run(ctx, tables)
		if converted += p.converted; err != nil {
			return converted, err
		}
		if n > 0 && p.found == 0 {
			return converted, damageError(p.damaged)
		}
	}
	return converted, errors.New("rows in the former form keep appearing; stop any import or other program that writes to the database")
}

// maxDamagedNames limits the accounts that an error lists.
const maxDamagedNames = 20

// damageError returns an error that names the accounts with damaged values, or nil if there are none.
func damageError(damaged map[ownership.Cliente]error) error {
	if len(damaged) == 0 {
		return nil
	}
	accounts := slices.Sorted(maps.Keys(damaged))
	var names []string
	for _, c := range accounts[:min(len(accounts), maxDamagedNames)] {
		names = append(names, fmt.Sprint(int64(c)))
	}
	if more := len(accounts) - len(names); more > 0 {
		names[len(names)-1] += fmt.Sprintf(" and %d more", more)
	}
	return fmt.Errorf("these accounts have damaged values, and must be repaired or deleted: %s. The first error is: %w",
		strings.Join(names, ", "), damaged[accounts[0]])
}

func (c *Converter) report(p Progress) {
	if c.Progress != nil {
		c.Progress(p)
	}
}
