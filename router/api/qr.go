package api

import (
	"context"
	"encoding/base64"
	"net/http"
	"sync"
	"time"

	"rsc.io/qr"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/keys"
)

func (h *Handler) qrRoutes() []call.Action {
	code := call.Action{Name: "code", Number: 15, Is: call.Brief, Owner: ShowQR(h.Code)} // only nodes request the text of a QR code
	return []call.Action{
		{Name: "qr-code", Route: "GET /qr-code", Scope: keys.Read, Number: 1, Is: call.Contract | call.Brief | call.Picture, Query: "format",
			Owner: ShowQR(h.QRCode), Any: h.formatQR(&code, true)},
		{Name: "qr", Route: "GET /qr", Scope: keys.Read, Number: 2, Is: call.Contract | call.Brief | call.Picture, Query: "format",
			Owner: ShowQR(h.QR), Any: h.formatQR(&code, false)},
		code,
	}
}

// picture returns the QR of a session as a data URL, or nil where none is to be scanned.
func (h *Handler) picture(now *account.Snapshot) *string {
	if now.State != account.QRRequired || now.QR == "" {
		return nil
	}
	url, err := h.pictures.URL(now.QR)
	if err != nil {
		return nil
	}
	return &url
}

// NeedsPasskey is the message of GET /qr-code where a QR code was scanned, and WhatsApp waits for a passkey.
const NeedsPasskey = "WhatsApp pide la passkey del dueño de la cuenta: GET /passkey dice qué hacer"

// QRCode answers GET /qr-code.
func (h *Handler) QRCode(_ *call.Call, now account.Snapshot) call.Answer {
	picture := h.picture(&now)
	switch {
	case picture != nil:
		return call.JSON(http.StatusOK, struct {
			QR string `json:"qr"`
		}{*picture})
	case now.State == account.Initializing || now.State == account.QRRequired:
		message := codes.QRNotAvailable.Text
		if now.Pairing.WantsPasskey() {
			message = NeedsPasskey
		}
		return call.JSON(codes.QRNotAvailable.Status, struct {
			OK      bool   `json:"ok"`
			Error   string `json:"error"`
			Message string `json:"message"`
		}{false, codes.QRNotAvailable.Name, message})
	}
	return call.JSON(codes.QRNotRequired.Status, struct {
		OK      bool          `json:"ok"`
		Error   string        `json:"error"`
		Message string        `json:"message"`
		State   account.State `json:"current_state"`
	}{false, codes.QRNotRequired.Name, codes.QRNotRequired.Text, now.State})
}

// PlainText is the type of a QR code as text.
const PlainText = "text/plain; charset=utf-8"

// Code answers with the code as text, and with the refusals of GET /qr-code.
func (h *Handler) Code(q *call.Call, now account.Snapshot) call.Answer {
	if now.State != account.QRRequired || now.QR == "" {
		return h.QRCode(q, now)
	}
	return call.Answer{Status: http.StatusOK, Type: PlainText, Body: []byte(now.QR)}
}

// firstQR waits a moment for the QR of a pairing that has just begun.
func firstQR(ctx context.Context, s account.Session) account.Snapshot {
	return awaitState(ctx, s, readWait, func(now *account.Snapshot) bool {
		return now.State != account.Initializing || now.LastError.Code != ""
	})
}

// QR answers GET /qr.
func (h *Handler) QR(_ *call.Call, now account.Snapshot) call.Answer {
	if picture := h.picture(&now); picture != nil {
		return call.JSON(http.StatusOK, struct {
			State     account.State `json:"state"`
			ExpiresIn int           `json:"expires_in"`
			QR        string        `json:"qr"`
		}{now.State, max(0, int(time.Until(now.QRExpires).Seconds())), *picture})
	}
	return call.JSON(http.StatusConflict, struct {
		Error   string        `json:"error"`
		State   account.State `json:"state"`
		CanSend bool          `json:"can_send_messages"`
	}{"QR not available", now.State, stateTable[now.State].canSend})
}

// pictures draws QR codes, and keeps those that are polled for. The zero value is ready.
type pictures struct {
	mu    sync.Mutex // guards drawn
	drawn map[string]string
}

const (
	// pictureSize is the least side of a picture in pixels: enough for a camera at arm's length.
	pictureSize = 320
	// quiet is the width of a picture's margins, in modules (ISO/IEC 18004, section 5.3.8).
	quiet = 4
)

// maxPictures bounds the cache; past it the cache begins empty. A code lives for a minute at most.
const maxPictures = 1024

// URL returns the code as the data URL of a PNG.
func (p *pictures) URL(code string) (string, error) {
	p.mu.Lock()
	url, ok := p.drawn[code]
	p.mu.Unlock()
	if ok {
		return url, nil
	}
	picture, err := PNG(code)
	if err != nil {
		return "", err
	}
	url = "data:image/png;base64," + base64.StdEncoding.EncodeToString(picture)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.drawn == nil || len(p.drawn) >= maxPictures {
		p.drawn = make(map[string]string)
	}
	p.drawn[code] = url
	return url, nil
}

// PNG draws a code.
func PNG(code string) ([]byte, error) {
	picture, err := qr.Encode(code, qr.M)
	if err != nil {
		return nil, err
	}
	picture.Scale = (pictureSize-1)/(picture.Size+2*quiet) + 1
	return picture.PNG(), nil
}
