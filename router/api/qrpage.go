package api

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"html/template"
	"net/http"
	"strings"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
)

//go:embed qrpage.html
var qrPageText string

var qrPage = template.Must(template.New("qrpage").Parse(qrPageText))

// qrRefresh is after how many seconds the page looks again. A code is shown for 20 s at least, but WhatsApp may replace it at any
// moment, mostly when somebody has just scanned it.
const qrRefresh = 2

// formatQR returns what answers GET /qr-code or GET /qr in the form that the caller wants: with JSON, with the picture, with the code as
// text, or a browser with a page. The owner answers with JSON, or with the code as text.
func (h *Handler) formatQR(code *call.Action, hasPage bool) func(context.Context, *call.Call) call.Answer {
	return func(_ context.Context, q *call.Call) call.Answer {
		form, isPage := qrForm(q)
		if form != "" && form != "png" && form != "raw" {
			return q.Refuse(codes.InvalidRequest, "format must be png or raw")
		}
		owners := *q
		if owners.Args = nil; form != "" {
			owners.Action = code
		}
		a := h.Ask(&owners)
		switch {
		case isPage && hasPage:
			return pageOf(a)
		case form == "png" && a.Status == http.StatusOK:
			return draw(q, a)
		}
		return a
	}
}

// qrForm returns the form in which a caller wants a QR code: "" is JSON, or a page.
func qrForm(q *call.Call) (form string, isPage bool) {
	form, accept := q.Arg("format"), q.Arg(call.Accept)
	switch {
	case form != "":
	case strings.Contains(accept, "text/html"):
		return "", true
	case strings.Contains(accept, "image/png"):
		return "png", false
	case strings.Contains(accept, "text/plain"):
		return "raw", false
	}
	return form, false
}

// draw turns a code into its picture.
func draw(q *call.Call, a call.Answer) call.Answer {
	picture, err := PNG(string(a.Body))
	if err != nil {
		return q.Refuse(codes.QRFailed, err.Error())
	}
	a.Type, a.Body = "image/png", picture
	return a
}

// pageOf turns the answer to GET /qr-code into a page that renews itself. What a wait does not cure
// stays as it is.
func pageOf(a call.Answer) call.Answer {
	switch a.Status {
	case http.StatusOK, http.StatusNotFound, http.StatusConflict, http.StatusServiceUnavailable:
	default:
		return a
	}
	var body struct {
		QR           template.URL  `json:"qr"` // our own picture, as a data URL
		CurrentState account.State `json:"current_state"`
		Message      string        `json:"message"`
	}
	if json.Unmarshal(a.Body, &body) != nil {
		return a
	}
	view := struct { // qrpage.html refers to these fields by name
		QR          template.URL
		Title, Text string
		Refresh     int
	}{QR: body.QR, Title: "Scan this code", Text: body.Message, Refresh: qrRefresh}
	switch {
	case body.QR != "":
	case body.Message == NeedsPasskey:
		view.Title, view.Text = "Passkey needed", "WhatsApp asks this account's owner for a passkey. Its operator can go on from here."
	case body.CurrentState == account.Ready:
		view.Title, view.Text = "Connected", "This account is linked and ready."
	case body.CurrentState == account.NotInitialized: // another one would be on its way to a code
		view.Title, view.Text = "Stopped", "This account is stopped. Its operator can start it."
	default:
		view.Title = "Please wait"
	}
	var page bytes.Buffer
	if err := qrPage.Execute(&page, view); err != nil {
		return a // the JSON stays
	}
	a.Status, a.Type, a.Body = http.StatusOK, "text/html; charset=utf-8", page.Bytes()
	a.Policy = "default-src 'none'; img-src data:; frame-ancestors 'none'"
	return a
}
