package fence

import (
	"context"
	"errors"
)

// A Collector gathers writes that its creator stores later in a single statement, such as those of one decryption. The
// guard rejects any other write in the collector's context, so that the creator can repeat the work in a transaction.
type Collector interface {
	// Overflow reports that the guard has rejected a write.
	Overflow()
}

type collectorKey struct{ guard *Guard }

// errOverflow aborts a write that doesn't fit into the single statement of a Collector. Callers never see it, because the work
// is repeated in a transaction.
var errOverflow = errors.New("write does not fit into the collected statement")

// WithCollector returns a context in which the guard rejects all writes and reports them to c.
func (g *Guard) WithCollector(ctx context.Context, c Collector) context.Context {
	return context.WithValue(ctx, collectorKey{g}, c)
}

// Collector returns the collector that ctx belongs to, or nil.
func (g *Guard) Collector(ctx context.Context) Collector {
	c, _ := ctx.Value(collectorKey{g}).(Collector)
	return c
}

// checkCollector returns errOverflow if ctx belongs to a Collector, which has no room for another write.
func (g *Guard) checkCollector(ctx context.Context) error {
	if c := g.Collector(ctx); c != nil {
		c.Overflow()
		return errOverflow
	}
	return nil
}
