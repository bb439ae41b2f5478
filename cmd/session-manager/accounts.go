package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"

	"session-manager/node/ownership"
)

// accountID is an account's ID as an argument. It is 0 if an optional argument is omitted.
type accountID uint64

// UnmarshalText implements encoding.TextUnmarshaler.
func (id *accountID) UnmarshalText(text []byte) error {
	cliente, err := ownership.ParseCliente(string(text))
	if err != nil {
		return fmt.Errorf("%q is not an account ID; expected a positive integer up to %d, such as 51", text, ownership.MaxCliente)
	}
	*id = accountID(cliente)
	return nil
}

type accountsCmd struct {
	List   accountsListCmd   `cmd:""`
	Show   accountsShowCmd   `cmd:""`
	Start  accountsStartCmd  `cmd:""`
	Stop   accountsStopCmd   `cmd:""`
	Logout accountsLogoutCmd `cmd:""`
}

// accountInfo holds the fields of an account that the commands print.
type accountInfo struct {
	ID           uint64 `json:"cliente_id"`
	Label        string `json:"label"`
	State        string `json:"state"`
	Desired      string `json:"desired"`
	Phone        string `json:"phone"`
	LastPhone    string `json:"last_phone"`
	Name         string `json:"name"`
	Owner        string `json:"owner"`
	ConnectedAt  string `json:"connected_at"`
	OfflineSince string `json:"offline_since"`
	LinkedUntil  string `json:"linked_until"`
	LastError    struct {
		Code    string `json:"code"`
		Message string `json:"message"`
	} `json:"last_error"`
	Restriction struct {
		Reason string `json:"reason"`
	} `json:"restriction"`
	Queue struct {
		Events int `json:"events"`
		Sends  int `json:"sends"`
	} `json:"queue"`
	Storage struct {
		Used  *int64 `json:"used_bytes"`
		Limit int64  `json:"limit_bytes"`
		Full  bool   `json:"full"`
	} `json:"storage"`
}

// storage describes the account's usage. It is empty if there is neither a measurement nor a limit.
func (a accountInfo) storage() string {
	size := func(n int64) string { return humanize.SIWithDigits(float64(n), 2, "B") }
	switch s := a.Storage; {
	case s.Used == nil && s.Limit == 0:
		return ""
	case s.Used == nil:
		return "not measured yet (the limit is " + size(s.Limit) + ")"
	case s.Limit == 0:
		return size(*s.Used)
	case s.Full:
		return size(*s.Used) + " of " + size(s.Limit) + " (full; sends are rejected)"
	default:
		return size(*s.Used) + " of " + size(s.Limit)
	}
}

func (a accountInfo) state() string {
	if a.Desired == "stopped" {
		return a.State + " (stopped)"
	}
	return a.State
}

func (a accountInfo) row() []string {
	return []string{strconv.FormatUint(a.ID, 10), a.Label, a.state(), a.Phone, a.Name, a.Owner}
}

type accountsListCmd struct {
	State string `env:"-"`
	Owner string `env:"-"`
	jsonFlag
	remote
}

// Run prints all accounts that match the filters.
func (c *accountsListCmd) Run(ctx context.Context, s streams) error {
	query := url.Values{}
	if c.State != "" {
		query.Set("state", strings.ToUpper(c.State))
	}
	if c.Owner != "" {
		query.Set("owner", c.Owner)
	}
	items, err := c.forAccount(0).list(ctx, "sessions", query)
	if err != nil {
		return err
	}
	return printList[accountInfo](s, items, c.JSON, []string{"ACCOUNT", "LABEL", "STATE", "PHONE", "NAME", "NODE"}, "No accounts found.")
}

// oneAccount holds the argument and flags of the commands for one account.
type oneAccount struct {
	Account accountID `arg:""`
	jsonFlag
	remote
}

// call sends a request that returns the account, and prints the response as JSON or with describe.
func (c *oneAccount) call(ctx context.Context, s streams, method, path string, describe func(accountInfo) error) error {
	var raw json.RawMessage
	if err := c.forAccount(c.Account).do(ctx, method, path, nil, &raw); err != nil {
		return err
	}
	if c.JSON {
		return printJSON(s.out, raw)
	}
	var a accountInfo
	if err := json.Unmarshal(raw, &a); err != nil {
		return err
	}
	return describe(a)
}

type accountsShowCmd struct{ oneAccount }

// Run prints the account's fields, except those that are empty.
func (c *accountsShowCmd) Run(ctx context.Context, s streams) error {
	return c.call(ctx, s, http.MethodGet, "/session", func(a accountInfo) error {
		return printTable(s.out, slices.DeleteFunc([][]string{
			{"Account:", strconv.FormatUint(a.ID, 10)}, {"Label:", a.Label}, {"State:", a.state()}, {"Phone:", a.Phone},
			{"Last phone:", a.LastPhone}, {"Name:", a.Name}, {"Node:", a.Owner}, {"Connected at:", a.ConnectedAt},
			{"Offline since:", a.OfflineSince}, {"Linked until:", a.LinkedUntil},
			{"Last error:", strings.TrimSuffix(a.LastError.Code+": "+a.LastError.Message, ": ")}, {"Restriction:", a.Restriction.Reason},
			{"Queued events:", strconv.Itoa(a.Queue.Events)}, {"Queued sends:", strconv.Itoa(a.Queue.Sends)}, {"Storage:", a.storage()},
		}, func(row []string) bool { return row[1] == "" }))
	})
}

type accountsStartCmd struct{ oneAccount }

// Run starts the account.
func (c *accountsStartCmd) Run(ctx context.Context, s streams) error {
	return c.call(ctx, s, http.MethodPost, "/session/start", func(a accountInfo) error {
		_, err := fmt.Fprintf(s.out, "Started account %d. Its state is %s.\n", a.ID, a.State)
		return err
	})
}

type accountsStopCmd struct{ oneAccount }

// Run stops the account.
func (c *accountsStopCmd) Run(ctx context.Context, s streams) error {
	return c.call(ctx, s, http.MethodPost, "/session/stop", func(a accountInfo) error {
		deadline := ""
		if a.LinkedUntil != "" {
			deadline = " Start it before " + a.LinkedUntil + ", or WhatsApp will unlink it."
		}
		_, err := fmt.Fprintf(s.out, "Stopped account %d.%s\n", a.ID, deadline)
		return err
	})
}

type accountsLogoutCmd struct {
	Yes bool `env:"-"`
	oneAccount
}

// Run unlinks the account. Only the phone's owner can undo that, so it requires --yes.
func (c *accountsLogoutCmd) Run(ctx context.Context, s streams) error {
	if !c.Yes {
		return usageError{fmt.Errorf("logout unlinks account %d from its phone and deletes its credentials, so the phone's owner must link it "+
			"again. Pass --yes to confirm, or use 'accounts stop' to disconnect it and keep it linked", c.Account)}
	}
	return c.call(ctx, s, http.MethodPost, "/session/logout", func(a accountInfo) error {
		_, err := fmt.Fprintf(s.out, "Unlinked account %d and deleted its credentials. Its webhooks and settings were kept.\n", a.ID)
		return err
	})
}
