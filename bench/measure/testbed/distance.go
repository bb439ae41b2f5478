package testbed

import (
	"context"
	"errors"
	"net/url"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"session-manager/bench/testkit/proxy"
	"session-manager/bench/testkit/quantile"
)

// pings is the number of round trips whose median counts.
const pings = 100

// startRelay puts a relay in front of Postgres, which adds the given time to a round trip, including its own overhead.
func (tb *Testbed) startRelay(ctx context.Context, delay time.Duration) error {
	if tb.server == nil {
		return errors.New("only Postgres can be delayed")
	}
	store, err := url.Parse(tb.store)
	if err != nil {
		return err
	}
	if tb.relay, err = proxy.StartRelay(store.Host); err != nil {
		return err
	}
	tb.relayedStore = strings.Replace(tb.store, store.Host, tb.relay.Addr(), 1)
	tb.relay.SetDelay(delay)
	added, err := tb.AddedRoundTrip(ctx)
	tb.relay.SetDelay(delay - (added - delay))
	return err
}

// AddedRoundTrip measures how much longer a round trip to Postgres takes for the nodes because of Config.StoreDelay.
func (tb *Testbed) AddedRoundTrip(ctx context.Context) (time.Duration, error) {
	near, err1 := roundTrip(ctx, tb.store)
	far, err2 := roundTrip(ctx, tb.relayedStore)
	return far - near, errors.Join(err1, err2)
}

func roundTrip(ctx context.Context, store string) (time.Duration, error) {
	conn, err := pgx.Connect(ctx, store)
	if err != nil {
		return 0, err
	}
	defer conn.Close(context.WithoutCancel(ctx))
	all := make([]float64, pings)
	for i := range all {
		start := time.Now()
		if err := conn.Ping(ctx); err != nil {
			return 0, err
		}
		all[i] = float64(time.Since(start))
	}
	return time.Duration(quantile.Of(all, 0.5)), nil
}
