package conn

import (
	"errors"
	"log/slog"
	"time"

	"session-manager/node/account"
)

// Persist calls put to store incoming data. It returns false if the stanza must not be acknowledged, so that WhatsApp
// delivers it again.
func (c *Conn) Persist(put func() error) bool {
	if err := c.Hold.Check(time.Now()); err != nil {
		return false
	}
	err := put()
	switch {
	case errors.Is(err, account.ErrValueRejected): // it would fail every time; the store has logged an ERROR
		c.Node.Metrics.Incoming.WithLabelValues("refused").Inc()
		return true
	case err != nil:
		c.Node.Metrics.Incoming.WithLabelValues("not_stored").Inc()
		c.LogLimiter.Log(c.Log, slog.LevelWarn, "storing incoming data failed; WhatsApp will redeliver it", err)
		return false
	}
	c.Node.Metrics.Incoming.WithLabelValues("stored").Inc()
	return true
}
