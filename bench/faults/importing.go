package faults

import (
	"context"
	"math/rand/v2"
	"strconv"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/quantile"
	"session-manager/node/ownership"
)

// importKilled kills imports at random moments. Then the other gateway runs again, and the same command is repeated: the account
// must be whole here or there, and never at both.
func importKilled(ctx context.Context, w *world, r *Result) error {
	rng := rand.New(rand.NewPCG(w.o.Seed, 0))
	r.tell("seed", float64(w.o.Seed), "")
	l := w.startUsualLoad(ctx)
	defer l.Stop()
	next := firstCliente + ownership.Cliente(len(w.clientes))
	prepare := func() (*gateway, error) {
		g, err := w.newGateway(ctx, next)
		next++
		if err != nil {
			return nil, err
		}
		return g, g.grow(ctx, w.o.Many)
	}
	g, err := prepare()
	if err != nil {
		return err
	}
	begun := time.Now()
	if _, err := g.move(ctx, 0); err != nil {
		return err
	}
	whole := time.Since(begun)
	r.tell("an import that isn't killed", ms(whole), "ms")
	killed, there, both, missing := 0, 0, 0, 0
	for killed < w.o.Rounds {
		if g, err = prepare(); err != nil {
			return err
		}
		after := time.Duration(1 + rng.Int64N(int64(whole)))
		dead, err := g.move(ctx, after)
		if err != nil {
			return err
		}
		stayed, err := g.restart(ctx)
		if err != nil {
			return err
		}
		w.o.say("killed: %v, after %v; the other gateway still has the account: %v", dead, after.Round(time.Millisecond), stayed)
		if dead {
			killed++
		}
		if stayed {
			there++
		}
		if _, err := g.move(ctx, 0); err != nil {
			return err
		}
		if err := g.goesOn(ctx); err != nil {
			return err
		}
		stored, err := w.audit.column(ctx,
			"SELECT count(*) FROM whatsmeow_message_secrets WHERE our_jid LIKE '"+g.number()+":%' AND chat_jid = 'chat'")
		if err != nil {
			return err
		}
		if stored[0] != strconv.Itoa(w.o.Many) {
			missing++
		}
		if stayed, err = g.restart(ctx); err != nil {
			return err
		}
		if stayed {
			both++
		}
	}
	r.tell("imports killed", float64(killed), "")
	r.tell("accounts that stayed at first", float64(there), "")
	r.never("accounts at both gateways", both)
	r.never("accounts without all rows", missing)
	stats, err := w.Emulator.Stats(ctx)
	if err != nil {
		return err
	}
	r.never("messages that had to be sent again", int(stats.Retries-w.begun.Retries))
	r.never("conflicts with the other gateway", int(stats.Conflicts-w.begun.Conflicts))
	return w.finish(ctx, r, l, 0, 2*time.Second, 0)
}

var importedLarge = Options{Clientes: 30, Rate: 20, Many: 300_000, For: 20 * time.Second}

// barImport is how many times as long as else the slowest sends of other accounts may take while an account is imported.
const barImport = 2

// importLarge compares what the callers of other accounts wait while an account with many rows comes, and before and after.
func importLarge(ctx context.Context, w *world, r *Result) error {
	g, err := w.newGateway(ctx, firstCliente+ownership.Cliente(len(w.clientes)))
	if err != nil {
		return err
	}
	if err := g.grow(ctx, w.o.Many); err != nil {
		return err
	}
	l := w.startUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, w.o.For); err != nil {
		return err
	}
	begun := time.Now()
	if _, err := g.move(ctx, 0); err != nil {
		return err
	}
	ended := time.Now()
	if err := g.goesOn(ctx); err != nil {
		return err
	}
	if err := testkit.Sleep(ctx, w.o.For); err != nil {
		return err
	}
	l.Stop()
	var meanwhile, otherwise []time.Duration
	for _, s := range l.Outgoing() {
		if s.Started.After(begun) && s.Started.Before(ended) {
			meanwhile = append(meanwhile, s.Latency())
		} else {
			otherwise = append(otherwise, s.Latency())
		}
	}
	r.tell("rows", float64(w.o.Many), "")
	r.tell("the import", ended.Sub(begun).Seconds(), "s")
	r.spread("send wait meanwhile", meanwhile, 0, 0, 0)
	r.spread("send wait before and after", otherwise, 0, 0, 0)
	r.atMost("p99 meanwhile, against before and after", quantile.Ms(meanwhile, 0.99)/quantile.Ms(otherwise, 0.99), "x", barImport)
	return w.finish(ctx, r, l, 0, -1, 0)
}
