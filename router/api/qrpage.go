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

// qrRefresh is the page's reload interval in seconds. A code lasts at least 20 s, but WhatsApp may replace it at any
// time, usually right after a scan.
const qrRefresh = 2

// formatQR returns a handler for GET /qr-code or GET /qr that responds with JSON, a PNG, text or, if hasPage is true,
// an HTML page. The owner returns only JSON or text; the other formats are rendered here.
func (h *Handler) formatQR(code *call.Action, hasPage bool) func(context.Context, *call.Request) call.Response {
	return func(_ context.Context, req *call.Request) call.Response {
		format, isPage := qrFormat(req)
		if format != "" && format != "png" && format != "raw" {
			return req.Reject(codes.InvalidRequest, "format must be png or raw")
		}
		forwarded := *req
		if forwarded.Args = nil; format != "" {
			forwarded.Action = code
		}
		resp := h.Forward(&forwarded)
		switch {
		case isPage && hasPage:
			return pageOf(resp)
		case format == "png" && resp.Status == http.StatusOK:
			return renderPNG(req, resp)
		}
		return resp
	}
}

// qrFormat returns the format that the caller asked for. An empty format means JSON, or the page if isPage is true.
func qrFormat(req *call.Request) (format string, isPage bool) {
	format, accept := req.Arg("format"), req.Arg(call.Accept)
	switch {
	case format != "":
	case strings.Contains(accept, "text/html"):
		return "", true
	case strings.Contains(accept, "image/png"):
		return "png", false
	case strings.Contains(accept, "text/plain"):
		return "raw", false
	}
	return format, false
}

// renderPNG converts a response with a code as text to an image.
func renderPNG(req *call.Request, resp call.Response) call.Response {
	picture, err := PNG(string(resp.Body))
	if err != nil {
		return req.Reject(codes.QRFailed, err.Error())
	}
	resp.Type, resp.Body = "image/png", picture
	return resp
}

// pageOf converts a response of GET /qr-code to a page that reloads itself. Errors that waiting won't fix are returned
// unchanged.
func pageOf(resp call.Response) call.Response {
	switch resp.Status {
	case http.StatusOK, http.StatusNotFound, http.StatusConflict, http.StatusServiceUnavailable:
	default:
		return resp
	}
	var body struct {
		QR           template.URL  `json:"qr"` // a data URL that we generated, so it is safe
		CurrentState account.State `json:"current_state"`
		Message      string        `json:"message"`
	}
	if json.Unmarshal(resp.Body, &body) != nil {
		return resp
	}
	view := struct { // qrpage.html refers to these fields by name
		QR          template.URL
		Title, Text string
		Refresh     int
	}{QR: body.QR, Title: "Scan the QR code", Text: body.Message, Refresh: qrRefresh}
	switch {
	case body.QR != "":
	case body.Message == NeedsPasskey:
		view.Title, view.Text = "Passkey required", "WhatsApp requires the account owner's passkey. Ask your operator to finish linking."
	case body.CurrentState == account.Ready:
		view.Title, view.Text = "Connected", "This account is linked and ready."
	case body.CurrentState == account.NotInitialized: // an account that isn't stopped would have started pairing
		view.Title, view.Text = "Stopped", "This account is stopped. Ask your operator to start it."
	default:
		view.Title = "Please wait"
	}
	var page bytes.Buffer
	if err := qrPage.Execute(&page, view); err != nil {
		return resp // fall back to JSON
	}
	resp.Status, resp.Type, resp.Body = http.StatusOK, "text/html; charset=utf-8", page.Bytes()
	resp.Policy = "default-src 'none'; img-src data:; frame-ancestors 'none'"
	return resp
}
