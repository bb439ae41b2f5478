package settings

import (
	"context"
	"database/sql"
	"encoding/json"
	"sync"

	"session-manager/node/account"
	"session-manager/node/store/fence"
)

// Cache holds the settings of one account for its owner.
type Cache struct {
	// OnPlan, if set before the first read, is called with the plan after each read. It must not block or use the Cache.
	OnPlan func(account.Plan)

	guard   *fence.Guard
	reading chan struct{} // capacity 1; held while settings are read

	mu     sync.Mutex // guards the fields below
	set    account.Settings
	filled bool // set has been read from the database
}

// NewCache returns an empty cache for guard's account.
func NewCache(guard *fence.Guard) *Cache {
	return &Cache{guard: guard, reading: make(chan struct{}, 1)}
}

// BeginRead waits until no other read of the settings is in progress, so that an older result can't replace a newer one.
// Unless it fails, the caller must call EndRead.
func (c *Cache) BeginRead(ctx context.Context) error {
	select {
	case c.reading <- struct{}{}:
		return nil
	case <-ctx.Done():
		return c.guard.Fail(ctx, ctx.Err())
	}
}

// EndRead lets the next read begin.
func (c *Cache) EndRead() { <-c.reading }

// Settings returns the account's settings as last read, with the device or by ReadSettings.
func (c *Cache) Settings() account.Settings {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.set
}

// MayHaveOptOuts reports whether the account's opt-out list must be read. Unlike Settings().HasOptOuts, it is true before the settings
// have been read.
func (c *Cache) MayHaveOptOuts() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.set.HasOptOuts || !c.filled
}

// MarkOptOuts sets HasOptOuts for the rest of the ownership.
func (c *Cache) MarkOptOuts() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.set.HasOptOuts = true
}

// MarkBotPauses sets HasBotPauses for the rest of the ownership.
func (c *Cache) MarkBotPauses() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.set.HasBotPauses = true
}

// fill replaces the cached settings and returns them. It never clears HasOptOuts or HasBotPauses, because set may have been read before
// the first entry was committed.
func (c *Cache) fill(set account.Settings) account.Settings {
	c.mu.Lock()
	defer c.mu.Unlock()
	set.HasOptOuts = set.HasOptOuts || c.set.HasOptOuts
	set.HasBotPauses = set.HasBotPauses || c.set.HasBotPauses
	c.set, c.filled = set, true
	if c.OnPlan != nil {
		c.OnPlan(set.Plan)
	}
	return set
}

// ReadSettings reads the account's settings again.
func (c *Cache) ReadSettings(ctx context.Context) (account.Settings, error) {
	if err := c.BeginRead(ctx); err != nil {
		return account.Settings{}, err
	}
	defer c.EndRead()
	return c.ReadLocked(ctx)
}

// ReadLocked is like ReadSettings, for a caller that has called BeginRead.
func (c *Cache) ReadLocked(ctx context.Context) (account.Settings, error) {
	set, err := fence.Read(ctx, c.guard, func(ctx context.Context) (account.Settings, error) {
		return read(ctx, c.guard.DB, c.guard.Sealer, c.guard.Hold.Cliente())
	})
	if err != nil {
		return set, err
	}
	set.Label = "" // as in Restore, so that a session doesn't take a new label for a change that affects it
	return c.fill(set), nil
}

// Restore fills the cache from the JSON array that was read with the device: settings, has_opt_outs, has_bot_pauses, no_recover_missed
// and PlanColumns. The columns of a missing row are null.
func (c *Cache) Restore(ctx context.Context, data sql.NullString) error {
	var optOuts, botPauses, noRecovery int
	var plan PlanRow
	text := "{}"
	row := append([]any{&text, &optOuts, &botPauses, &noRecovery}, plan.Fields()...)
	if data.Valid {
		if err := json.Unmarshal([]byte(data.String), &row); err != nil {
			return err
		}
	}

	columns := account.Settings{HasOptOuts: optOuts == 1, HasBotPauses: botPauses == 1, NoRecoverMissed: noRecovery == 1, Plan: plan.Plan()}
	set, err := decode(ctx, c.guard.Sealer, columns, text)
	if err != nil {
		return err
	}

	c.fill(set)
	return nil
}
