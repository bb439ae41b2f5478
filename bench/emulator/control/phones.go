package control

import (
	"fmt"
	"net/http"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"

	"go.mau.fi/whatsmeow/types"
)

// routePhones registers the routes for phones.
func (e API) routePhones(mux *http.ServeMux) {
	mux.HandleFunc("POST /phones", jsonHandler(http.StatusCreated, func(r *http.Request) (any, error) {
		var in struct {
			Number, Name string
			Forms        []string
			Passkey      bool
			Business     string
			Username     string
		}
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		jid, err := e.Phones.AddPhone(in.Number, in.Name, in.Forms...)
		if err == nil && in.Passkey {
			err = e.Phones.RequirePasskey(in.Number)
		}
		if err == nil && in.Business+in.Username != "" {
			err = e.Server.SetNames(in.Number, in.Business, in.Username)
		}
		return map[string]string{"jid": jid}, err
	}))
	mux.HandleFunc("POST /phones/{number}/greeting", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in phone.Greeting
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Phones.SetGreeting(r.PathValue("number"), in)
	}))
	mux.HandleFunc("POST /phones/{number}/scan", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in struct{ QR string }
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		device, err := e.Phones.Scan(r.Context(), r.PathValue("number"), in.QR)
		return map[string]string{"device": device}, err
	}))
	mux.HandleFunc("POST /phones/{number}/refresh", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in struct{ QR string }
		if r.ContentLength != 0 {
			if err := decode(r, &in); err != nil {
				return nil, err
			}
		}
		return struct{}{}, e.Phones.Refresh(r.PathValue("number"), in.QR)
	}))
	mux.HandleFunc("POST /phones/{number}/code", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in struct{ Code string }
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		device, err := e.Phones.EnterCode(r.Context(), r.PathValue("number"), in.Code)
		return map[string]string{"device": device}, err
	}))
	mux.HandleFunc("GET /phones/{number}/passkey", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		code, err := e.Phones.ShownCode(r.PathValue("number"))
		return map[string]string{"code": code}, err
	}))
	mux.HandleFunc("POST /phones/{number}/passkey", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in struct{ Request types.WebAuthnPublicKey }
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return e.Phones.AnswerPasskey(r.PathValue("number"), in.Request)
	}))
	mux.HandleFunc("POST /phones/{number}/unlink", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in struct{ Device string }
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Server.Unlink(r.PathValue("number"), in.Device)
	}))
	mux.HandleFunc("POST /phones/{number}/block", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in struct {
			Number string `json:"number"`
		}
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Server.Block(r.PathValue("number"), in.Number)
	}))
	mux.HandleFunc("POST /phones/{number}/hide", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in struct {
			ShownTo []string `json:"shown_to"`
		}
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Server.HideNumber(r.PathValue("number"), in.ShownTo)
	}))
	mux.HandleFunc("POST /phones/{number}/token", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in struct {
			To string `json:"to"`
		}
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Server.SendToken(r.PathValue("number"), in.To)
	}))
	mux.HandleFunc("POST /phones/{number}/groups", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in server.GroupAddPolicy
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Server.SetGroupAddPolicy(r.PathValue("number"), in)
	}))
	mux.HandleFunc("POST /phones/{number}/accept", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in struct{ ID string }
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Phones.Accept(r.PathValue("number"), in.ID)
	}))
	mux.HandleFunc("POST /phones/{number}/forget", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		return struct{}{}, e.Phones.ForgetSessions(r.PathValue("number"))
	}))
	for action, write := range map[string]func(string, phone.SendRequest) (string, error){
		"messages": e.Phones.Write, "react": e.Phones.React, "edit": e.Phones.Edit, "revoke": e.Phones.Revoke,
		"vote": e.Phones.Vote, "pin": e.Phones.Pin, "unpin": e.Phones.Unpin, "tap": e.Phones.Tap,
	} {
		mux.HandleFunc("POST /phones/{number}/"+action, jsonHandlerLimit(maxFile, http.StatusOK, func(r *http.Request) (any, error) {
			var in phone.SendRequest
			if err := decode(r, &in); err != nil {
				return nil, err
			}
			id, err := write(r.PathValue("number"), in)
			return map[string]string{"id": id}, err
		}))
	}
	mux.HandleFunc("POST /phones/{number}/reinstall", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in struct{ Tell bool }
		if r.ContentLength != 0 { // the body is optional, and the field Tell defaults to false
			if err := decode(r, &in); err != nil {
				return nil, err
			}
		}
		return struct{}{}, e.Phones.Reinstall(r.PathValue("number"), in.Tell)
	}))
	mux.HandleFunc("POST /phones/{number}/register", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in struct{ Keep bool }
		if r.ContentLength != 0 {
			if err := decode(r, &in); err != nil {
				return nil, err
			}
		}
		lid, err := e.Phones.RegisterAgain(r.PathValue("number"), in.Keep)
		return map[string]string{"lid": lid}, err
	}))
	mux.HandleFunc("POST /phones/{number}/read", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in phone.ReadRequest
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Phones.Read(r.PathValue("number"), in)
	}))
	mux.HandleFunc("POST /phones/{number}/mark", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in phone.ChatMark
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Phones.MarkChat(r.PathValue("number"), in)
	}))
	mux.HandleFunc("POST /phones/{number}/typing", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in phone.Typing
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Phones.Type(r.PathValue("number"), in)
	}))
	mux.HandleFunc("POST /phones/{number}/timer", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in phone.TimerRequest
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Phones.SetTimer(r.PathValue("number"), in)
	}))
	mux.HandleFunc("POST /phones/{number}/media", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in phone.ReuploadPolicy
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Phones.SetReuploadPolicy(r.PathValue("number"), in)
	}))
	mux.HandleFunc("POST /phones/{number}/presence", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in struct{ State string }
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		if in.State != "online" && in.State != "offline" {
			return nil, fmt.Errorf("%w: state %q: want online or offline", server.ErrBadInput, in.State)
		}
		return struct{}{}, e.Phones.SetOnline(r.PathValue("number"), in.State == "online")
	}))
	for action, call := range map[string]func(string, phone.CallRequest) (server.Call, error){
		"call": e.Phones.Call, "hangup": e.Phones.HangUp, "pickup": e.Phones.PickUp,
	} {
		mux.HandleFunc("POST /phones/{number}/"+action, jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
			var in phone.CallRequest
			if err := decode(r, &in); err != nil {
				return nil, err
			}
			return call(r.PathValue("number"), in)
		}))
	}
	mux.HandleFunc("GET /phones/{number}/calls", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		return e.Phones.Calls(r.PathValue("number"))
	}))
	mux.HandleFunc("GET /phones/{number}/inbox", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		return e.Phones.Inbox(r.PathValue("number"))
	}))
	mux.HandleFunc("GET /phones/{number}/sent", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		return e.Phones.Sent(r.PathValue("number"))
	}))
}
