package admin

import (
	"context"
	"fmt"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// SettingsBook holds what is set for accounts.
type SettingsBook interface {
	Settings(ctx context.Context, c ownership.Cliente) (account.Settings, error)
	// ChangeSettings has change write to the settings, and returns them as they are then. An error of change changes nothing.
	ChangeSettings(ctx context.Context, c ownership.Cliente, change func(*account.Settings) error) (account.Settings, error)
	// DeleteSettings forgets them, and reports whether there were any.
	DeleteSettings(ctx context.Context, c ownership.Cliente) (bool, error)
}

// ShowSettings answers GET /session/settings. The account need not exist otherwise.
func (d *Desk) ShowSettings(ctx context.Context, q *call.Call) call.Answer {
	books := d.cfg.Books()
	if books == nil {
		return d.refuse(q, errStarting)
	}
	set, err := books.Settings(ctx, q.Cliente)
	if err != nil {
		return d.refuse(q, err)
	}
	return api.Settings(set)
}

// ChangeSettings answers PATCH /session/settings.
func (d *Desk) ChangeSettings(ctx context.Context, q *call.Call) call.Answer {
	change, err := api.ParseSettings(q.Body)
	if err != nil {
		return d.refuse(q, err)
	}
	return d.set(ctx, q, change, api.Settings)
}

// set changes settings, and has the account's owner read them. It answers with show once that is done.
func (d *Desk) set(
	ctx context.Context, q *call.Call, change func(*account.Settings) error, show func(account.Settings) call.Answer,
) call.Answer {
	books := d.cfg.Books()
	if books == nil {
		return d.refuse(q, errStarting)
	}
	change, err := d.judgeProxy(ctx, books, q, change)
	if err != nil {
		return d.refuse(q, err)
	}
	set, err := books.ChangeSettings(ctx, q.Cliente, change)
	if err != nil {
		return d.refuse(q, err)
	}
	if d.cfg.IsOwned(q.Cliente) && !d.cfg.Apply(q) { // else the next owner reads them anyway
		return q.Refuse(codes.SettingsNotRead)
	}
	return show(set)
}

// judgeProxy returns a change that also notes whether an operator has set the proxy. Whoever else sets one may not name an address that
// only the nodes reach.
func (d *Desk) judgeProxy(
	ctx context.Context, books Books, q *call.Call, change func(*account.Settings) error,
) (func(*account.Settings) error, error) {
	isOperator := q.May(keys.Operator)
	if !isOperator {
		before, err := books.Settings(ctx, q.Cliente)
		if err != nil {
			return nil, err
		}
		after := before
		if err := change(&after); err != nil {
			return nil, err
		}
		if u, err := account.ParseProxy(after.Proxy); err == nil && after.Proxy != before.Proxy && d.cfg.Gate.Check(u) != nil {
			return nil, fmt.Errorf("%w: proxy: %w - an operator's key may set any", account.ErrInvalidSetting, netguard.ErrPrivate)
		}
	}
	return func(set *account.Settings) error {
		proxy := set.Proxy
		err := change(set)
		if set.Proxy != proxy {
			set.ProxyTrusted = isOperator
		}
		return err
	}, nil
}
