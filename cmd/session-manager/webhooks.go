package main

import (
	"context"
	"fmt"
	"net/url"
	"strconv"
	"strings"
)

type webhooksCmd struct {
	List webhooksListCmd `cmd:""`
}

type webhooksListCmd struct {
	Account accountID `arg:"" optional:""`
	jsonFlag
	remote
}

// webhookInfo holds the fields of a webhook that the table shows.
type webhookInfo struct {
	ID           string   `json:"id"`
	Account      uint64   `json:"cliente_id"`
	URL          string   `json:"url"`
	Events       []string `json:"events"`
	Enabled      bool     `json:"enabled"`
	Paused       bool     `json:"paused"`
	FailingSince string   `json:"failing_since"`
	Waiting      int      `json:"waiting"`
	Dead         int      `json:"dead"`
	Retrying     int      `json:"retrying"`
}

func (w webhookInfo) row() []string {
	account, status := "all", "active"
	if w.Account != 0 {
		account = strconv.FormatUint(w.Account, 10)
	}
	switch {
	case !w.Enabled:
		status = "disabled"
	case w.Paused:
		status = "paused"
	case w.FailingSince != "":
		status = "failing since " + w.FailingSince
	case w.Retrying > 0:
		status = "failing for some events"
	}
	return []string{w.ID, account, status, strconv.Itoa(w.Waiting), strconv.Itoa(w.Dead), strings.Join(w.Events, ","), w.URL}
}

// Run prints the webhooks of an account, or those that cover all accounts.
func (c *webhooksListCmd) Run(ctx context.Context, s streams) error {
	items, err := c.forAccount(c.Account).list(ctx, "webhooks", url.Values{})
	if err != nil {
		return err
	}
	empty := "No webhooks found. To list the webhooks of one account, pass its ID."
	if c.Account != 0 {
		empty = fmt.Sprintf("Account %d has no webhooks of its own.", c.Account)
	}
	return printList[webhookInfo](s, items, c.JSON, []string{"ID", "ACCOUNT", "STATUS", "QUEUED", "DEAD", "EVENTS", "URL"}, empty)
}
