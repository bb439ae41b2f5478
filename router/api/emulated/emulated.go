// Package emulated has the routes with which the console plays the emulator's phones. A node has them only with --emulator or
// --emulator-console, and they reach only its own emulator.
//
// Each request concerns one account, so API keys apply as on any other route.
package emulated

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/numberplan"
	"session-manager/node/media/samples"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

type handler struct {
	api    *api.Handler
	phones phones
}

// Routes returns the rows for the emulator at a host and port, or none if address is empty.
func Routes(base *api.Handler, address string) []call.Action {
	if address == "" {
		return nil
	}

	h := handler{base, newPhones(address)}
	return []call.Action{
		{Name: "emulator", Route: "POST /emulator/link", Scope: keys.Control, Flags: call.Slow | call.Repeatable, Local: h.link},
		{Name: "emulator", Route: "POST /emulator/contact", Scope: keys.Send, Flags: call.Slow | call.HasBody | call.NoRetry,
			Local: h.actAsContact},
	}
}

// link scans the account's QR code with an emulated phone, and responds when the account is READY.
func (h handler) link(ctx context.Context, req *call.Request) call.Response {
	qr := h.qrCode(req)
	if qr.Status != http.StatusOK {
		return qr
	}

	settings, err := h.api.Settings().Settings(ctx, req.Cliente)
	if err != nil {
		return rest.RejectError(h.api.Log, req, err)
	}
	number := cmp.Or(settings.ExpectedPhone, numberOf(req.Cliente))
	if err := h.checkPhone(ctx, req.Grant, number); err != nil {
		return rest.RejectError(h.api.Log, req, err)
	}
	if err := h.scan(ctx, req, number, qr); err != nil {
		return rest.RejectError(h.api.Log, req, err)
	}

	for {
		if found, _, _, err := h.api.Sessions().Get(ctx, req.Cliente); err == nil && found.State == account.Ready {
			return call.JSON(http.StatusOK, object{"phone": number})
		}
		select {
		case <-time.After(readyInterval):
		case <-ctx.Done():
			return req.Reject(codes.OutcomeUnknown, "The phone has scanned the code, but the account isn't READY yet; see GET /session")
		}
	}
}

const (
	readyInterval = 100 * time.Millisecond
	maxScans      = 20
)

func (h handler) qrCode(req *call.Request) call.Response {
	return h.api.Forward(&call.Request{
		Action: h.api.ActionByNumber(api.SessionQRNumber), Cliente: req.Cliente, Args: []call.Arg{{Name: "format", Value: "raw"}},
		RequestID: req.RequestID, Deadline: req.Deadline,
	})
}

// scan makes a phone scan the code. It retries with the current code, because the demo's emulator replaces the first, as WhatsApp may.
func (h handler) scan(ctx context.Context, req *call.Request, number string, qr call.Response) error {
	for scans := 1; ; scans++ {
		err := h.phones.act(ctx, number, "Account "+req.Cliente.String(), "scan", object{"qr": string(qr.Body)})
		if err == nil || scans == maxScans || ctx.Err() != nil {
			return err
		}

		time.Sleep(readyInterval)
		if qr = h.qrCode(req); qr.Status != http.StatusOK {
			return err
		}
	}
}

var errForeignPhone = codes.Forbidden.New("that phone belongs to an account that this API key doesn't cover")

// checkPhone returns errForeignPhone if number is the current or last phone of an account that the key doesn't cover.
func (h handler) checkPhone(ctx context.Context, key *keys.Grant, number string) error {
	if key == nil || key.All {
		return nil
	}

	isForeign := func(a *api.Account) bool { return cmp.Or(a.Phone, a.LastPhone) == "+"+number && !key.Allows(a.Cliente) }
	for after := ownership.Cliente(0); ; {
		found, next, err := h.api.Sessions().List(ctx, after, 1, isForeign)
		if len(found) > 0 {
			return errForeignPhone
		}
		if err != nil || next == 0 {
			return err
		}
		after = next
	}
}

// numberOf returns the number of an account's phone, which ends in its ID.
func numberOf(c ownership.Cliente) string {
	last := int64(c) % 1e8
	if last == 1 || last == 2 { // the usual numbers would be those of the contacts Ana and Ben
		return fmt.Sprintf("54922%08d", last)
	}
	return fmt.Sprintf("54911%08d", last)
}

// contactRequest is what a contact does in its chat with the account. Exactly one field besides From is set.
type contactRequest struct {
	From   string   `json:"from"`
	Text   string   `json:"text"`
	Sample string   `json:"sample"` // a key of sampleFiles
	Read   []string `json:"read"`   // the IDs of messages
}

var sampleFiles = map[string]string{"image": "image.jpg", "voice": "voice.ogg"}

// action returns the emulator's request for the contact's phone, or "" if r is invalid. own is the account's number.
func (r contactRequest) action(own string) (string, object) {
	switch {
	case r.Text != "" && r.Sample == "" && r.Read == nil:
		return "messages", object{"to": own, "text": r.Text}
	case r.Text == "" && sampleFiles[r.Sample] != "" && r.Read == nil:
		file := object{"data": samples.Read(sampleFiles[r.Sample]), "seconds": samples.Seconds}
		return "messages", object{"to": own, "type": r.Sample, "file": file}
	case r.Text == "" && r.Sample == "" && len(r.Read) > 0:
		return "read", object{"to": own, "sender": own, "ids": r.Read}
	}
	return "", nil
}

// actAsContact makes a phone write to the account, or read the account's messages.
func (h handler) actAsContact(ctx context.Context, req *call.Request) call.Response {
	var in contactRequest
	if err := jsonbody.Decode(req.Body, &in); err != nil {
		return req.Reject(codes.InvalidRequest, err.Error())
	}
	from, err := numberplan.Parse(in.From)
	if err != nil {
		return req.Reject(codes.InvalidRequest, "from must be a phone number with its country code")
	}

	sessions := h.api.Sessions()
	if sessions == nil {
		return req.Reject(codes.NotReady)
	}
	found, _, _, err := sessions.Get(ctx, req.Cliente)
	if err != nil {
		return rest.RejectError(h.api.Log, req, err)
	}
	if found.Phone == "" {
		return req.Reject(codes.SessionNotReady, "The account isn't linked to a phone")
	}

	action, body := in.action(strings.TrimPrefix(found.Phone, "+"))
	if action == "" {
		return req.Reject(codes.InvalidRequest, "Set exactly one of text, sample (image or voice) and read")
	}
	if err := h.checkPhone(ctx, req.Grant, from); err != nil {
		return rest.RejectError(h.api.Log, req, err)
	}
	if err := h.phones.act(ctx, from, "", action, body); err != nil {
		return rest.RejectError(h.api.Log, req, err)
	}
	return call.Response{Status: http.StatusNoContent}
}
