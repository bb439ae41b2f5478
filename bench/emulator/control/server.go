package control

import (
	"net/http"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
)

// routeServer registers the routes for groups, devices, raw stanzas, faults, media and versions.
func (e API) routeServer(mux *http.ServeMux) {
	mux.HandleFunc("POST /groups", jsonHandler(http.StatusCreated, func(r *http.Request) (any, error) {
		var in struct {
			Subject string
			Members []string
		}
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		jid, err := e.Server.AddGroup(in.Subject, in.Members)
		return map[string]string{"jid": jid}, err
	}))
	mux.HandleFunc("POST /communities", jsonHandler(http.StatusCreated, func(r *http.Request) (any, error) {
		var in struct{ Subject, Admin string }
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		jid, err := e.Server.AddCommunity(in.Subject, in.Admin)
		return map[string]string{"jid": jid}, err
	}))
	mux.HandleFunc("GET /groups/{jid}", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		return e.Server.Group(r.PathValue("jid"))
	}))
	mux.HandleFunc("PATCH /groups/{jid}", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in server.GroupChange
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return e.Server.ChangeGroup(r.PathValue("jid"), in)
	}))
	mux.HandleFunc("POST /devices", jsonHandler(http.StatusCreated, func(r *http.Request) (any, error) {
		var in struct{ Devices []server.LinkRequest }
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		linked, err := e.Phones.Link(in.Devices)
		return map[string][]server.LinkResult{"devices": linked}, err
	}))
	mux.HandleFunc("GET /devices", jsonHandler(http.StatusOK, func(*http.Request) (any, error) { return e.Server.Devices(), nil }))
	mux.HandleFunc("POST /stanza", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in server.RawStanza
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return e.Server.SendStanza(in)
	}))
	mux.HandleFunc("DELETE /stanza", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		dropped, err := e.Server.DropStanzas(r.URL.Query().Get("number"))
		return map[string]int{"dropped": dropped}, err
	}))
	mux.HandleFunc("GET /faults", jsonHandler(http.StatusOK, func(*http.Request) (any, error) { return e.Server.Faults(), nil }))
	mux.HandleFunc("POST /faults", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in fault.Fault
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		return struct{}{}, e.Server.SetFault(in)
	}))
	mux.HandleFunc("DELETE /media", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		return map[string]int{"dropped": e.Media.Drop(r.URL.Query().Get("path"))}, nil
	}))
	mux.HandleFunc("POST /versions", jsonHandler(http.StatusOK, func(r *http.Request) (any, error) {
		var in server.Versions
		if err := decode(r, &in); err != nil {
			return nil, err
		}
		e.Server.SetVersions(in)
		return e.Server.Versions(), nil
	}))
	mux.HandleFunc("DELETE /faults", jsonHandler(http.StatusOK, func(*http.Request) (any, error) {
		e.Server.ClearFaults()
		return struct{}{}, nil
	}))
}
