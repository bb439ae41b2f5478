package admin

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.mau.fi/util/ptr"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *Handler) usageRoutes() []call.Action {
	return []call.Action{
		{Name: "usage", Route: "GET /usage", Scope: keys.Read, Account: call.ByHeaderOrAll, Query: "since until by clientes format separator",
			Flags: call.OwnAccounts | call.Expensive | call.Slow, Local: h.getUsage},
	}
}

// TrafficStore has the numbers of messages by account and day.
type TrafficStore interface {
	// CountedUntil returns the time up to which all messages are counted, or zero.
	CountedUntil(ctx context.Context) (time.Time, error)
	// Accounts returns the IDs of all accounts that may have counts, in order.
	Accounts(ctx context.Context) ([]ownership.Cliente, error)
	// Report returns the counts of some accounts, in order.
	Report(ctx context.Context, among []ownership.Cliente, q account.TrafficQuery) ([]account.Traffic, error)
}

const (
	oneDay = 24 * time.Hour
	// usagePage is the number of accounts that are read at a time. Each has up to 400 days.
	usagePage = 50
)

type usageBody struct {
	Cliente       int64   `json:"cliente_id"`
	Day           string  `json:"day,omitempty"`
	Sent          int64   `json:"sent"`
	SentFromPhone int64   `json:"sent_from_phone"`
	Received      int64   `json:"received"`
	DeletedAt     *string `json:"deleted_at"`
	Transcribed   int64   `json:"transcribed_seconds"`
}

// usageColumns names the cells of a CSV row. Callers rely on their positions, so new ones go at the end.
var usageColumns = []string{
	"cliente_id", "day", "sent", "sent_from_phone", "received", "deleted_at", "counted_until", "transcribed_seconds",
}

// usageReport writes the response to GET /usage. It is streamed instead of paged, so that no invoice misses a page.
type usageReport struct {
	store        TrafficStore
	query        account.TrafficQuery
	separator    string // of a CSV file; "" for JSON
	countedUntil *string

	remaining []ownership.Cliente
	hasRows   bool
}

// getUsage handles GET /usage.
func (h *Handler) getUsage(ctx context.Context, req *call.Request) call.Response {
	report, err := newUsageReport(ctx, req, h.cfg.Stores().Traffic)
	if err != nil {
		return h.reject(req, err)
	}

	resp := call.Response{Status: http.StatusOK, Type: "application/json; charset=utf-8"}
	if report.separator == "" {
		resp.Export, err = h.exporter.Start(ctx, req, "usage.json", `{"usage":[`, report.writePage)
	} else {
		resp.Type = "text/csv; charset=utf-8"
		resp.Export, err = h.exporter.Start(ctx, req, "usage.csv", report.csvLine(usageColumns...), report.writePage)
	}
	if err != nil {
		return h.reject(req, err)
	}
	return resp
}

func newUsageReport(ctx context.Context, req *call.Request, store TrafficStore) (r *usageReport, err error) {
	if store == nil {
		return nil, rest.ErrStarting
	}

	r = &usageReport{store: store}
	if r.query, err = usageQuery(req); err != nil {
		return nil, err
	}
	if r.separator, err = usageSeparator(req); err != nil {
		return nil, err
	}

	// The time is read first, so that the accounts and their counts include everything up to it.
	countedUntil, err := store.CountedUntil(ctx)
	if err != nil {
		return nil, err
	}
	r.countedUntil = rest.TimeOrNull(countedUntil)

	r.remaining, err = usageAccounts(ctx, req, store)
	return r, err
}

func usageQuery(req *call.Request) (q account.TrafficQuery, err error) {
	if q.Until, err = dayArg(req, "until", time.Now().UTC().Truncate(oneDay).Add(oneDay)); err != nil {
		return q, err
	}
	lastDay := q.Until.Add(-oneDay)
	if q.Since, err = dayArg(req, "since", lastDay.AddDate(0, 0, 1-lastDay.Day())); err != nil {
		return q, err
	}
	if !q.Since.Before(q.Until) {
		return q, rest.InvalidError("since must be before until, which is the first day after the period")
	}

	q.ByDay = req.HasArg("by")
	if q.ByDay && !strings.EqualFold(req.Arg("by"), "day") {
		return q, rest.InvalidError("by must be day")
	}

	// A key that lists an ID may belong to its next tenant.
	q.WithDeleted = req.Grant == nil || req.Grant.All
	return q, nil
}

// dayArg parses a query parameter that is a date, or a midnight in UTC. Rounding another time would bill a part of a day twice.
func dayArg(req *call.Request, name string, fallback time.Time) (time.Time, error) {
	if !req.HasArg(name) {
		return fallback, nil
	}

	day, err := time.Parse(time.DateOnly, req.Arg(name))
	if err != nil {
		day, err = rest.TimeArg(req, name)
	}
	if err != nil || !day.Equal(day.Truncate(oneDay)) {
		return day, rest.InvalidError(name + " must be a date such as 2026-01-31, because usage is counted by day in UTC")
	}
	return day.UTC(), nil
}

func usageSeparator(req *call.Request) (string, error) {
	switch format := strings.ToLower(req.Arg("format")); {
	case format == "csv":
		return rest.SeparatorArg(req)
	case format != "" && format != "json":
		return "", rest.InvalidError("format must be json or csv")
	case req.HasArg("separator"):
		return "", rest.InvalidError("separator works only with format=csv")
	}
	return "", nil
}

// usageAccounts returns the accounts that a request asks for, in order.
func usageAccounts(ctx context.Context, req *call.Request, store TrafficStore) ([]ownership.Cliente, error) {
	covered := coveredAccounts(req)
	if !req.HasArg("clientes") {
		if covered == nil {
			return store.Accounts(ctx)
		}
		return covered, nil
	}

	var named []ownership.Cliente
	for id := range strings.SplitSeq(req.Arg("clientes"), ",") {
		c, err := ownership.ParseCliente(strings.TrimSpace(id))
		if err != nil || covered != nil && !slices.Contains(covered, c) {
			return nil, rest.InvalidError("clientes must be account IDs that the API key and X-Cliente-Id cover, separated by commas")
		}
		named = append(named, c)
	}
	slices.Sort(named)
	return slices.Compact(named), nil
}

// writePage implements rest.PageWriter.
func (r *usageReport) writePage(ctx context.Context, to *bytes.Buffer) (hasMore bool, err error) {
	page := r.remaining[:min(len(r.remaining), usagePage)]
	rows, err := r.store.Report(ctx, page, r.query)
	if err != nil {
		return false, err
	}
	r.remaining = r.remaining[len(page):]

	for _, row := range rows {
		r.writeRow(to, row)
	}
	if len(r.remaining) == 0 && r.separator == "" {
		countedUntil, _ := json.Marshal(r.countedUntil) // a string always encodes
		to.WriteString(`],"counted_until":` + string(countedUntil) + "}")
	}
	return len(r.remaining) > 0, nil
}

func (r *usageReport) writeRow(to *bytes.Buffer, t account.Traffic) {
	b := usageBody{
		Cliente: t.Cliente, Sent: t.Sent, SentFromPhone: t.SentFromPhone, Received: t.Received, DeletedAt: rest.TimeOrNull(t.DeletedAt),
		Transcribed: t.TranscribedSeconds,
	}
	if r.query.ByDay {
		b.Day = t.Day.UTC().Format(time.DateOnly)
	}

	if r.separator != "" {
		number := func(n int64) string { return strconv.FormatInt(n, 10) }
		to.WriteString(r.csvLine(number(b.Cliente), b.Day, number(b.Sent), number(b.SentFromPhone), number(b.Received),
			ptr.Val(b.DeletedAt), ptr.Val(r.countedUntil), number(b.Transcribed)))
		return
	}

	if r.hasRows {
		to.WriteByte(',')
	}
	r.hasRows = true
	encoded, _ := json.Marshal(b) // numbers and strings always encode
	to.Write(encoded)
}

// csvLine encodes a row. Numbers and times need no quotes.
func (r *usageReport) csvLine(cells ...string) string {
	return strings.Join(cells, r.separator) + "\r\n"
}
