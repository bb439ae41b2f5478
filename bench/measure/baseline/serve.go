package baseline

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/pprof"
	"runtime"
)

// Logins is a command to pair or connect accounts.
type Logins struct {
	Numbers     []string `json:"numbers,omitempty"` // when connecting, empty means all stored accounts
	Concurrency int      `json:"at_once"`
}

// Serve accepts commands on l until ctx is done:
//
//	POST /pair     Logins → {}
//	POST /connect  Logins → {}
//	POST /send     Texts  → Sent
//	POST /files    Files  → Sent
//	POST /collect         → {}, after two garbage collections
//	GET  /report          → Report
//	GET  /debug/pprof/…
func (p *Pool) Serve(ctx context.Context, l net.Listener) error {
	mux := http.NewServeMux()
	mux.HandleFunc("POST /pair", handle(func(ctx context.Context, in Logins) (any, error) {
		return struct{}{}, p.Pair(ctx, in.Numbers, in.Concurrency)
	}))
	mux.HandleFunc("POST /connect", handle(func(ctx context.Context, in Logins) (any, error) {
		return struct{}{}, p.Connect(ctx, in.Numbers, in.Concurrency)
	}))
	mux.HandleFunc("POST /send", handle(func(ctx context.Context, in Texts) (any, error) { return p.Send(ctx, in) }))
	mux.HandleFunc("POST /files", handle(func(ctx context.Context, in Files) (any, error) { return p.SendFiles(ctx, in) }))
	mux.HandleFunc("POST /collect", handle(func(context.Context, struct{}) (any, error) {
		runtime.GC() // finalizers run between the two
		runtime.GC()
		return struct{}{}, nil
	}))
	mux.HandleFunc("GET /report", handle(func(context.Context, struct{}) (any, error) { return p.Report(), nil }))
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	server := &http.Server{Handler: mux}
	stop := context.AfterFunc(ctx, func() { _ = server.Close() })
	defer stop()
	if err := server.Serve(l); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

// handle adapts a function to an HTTP handler with JSON bodies. An error becomes a 500 with the error's text.
func handle[T any](run func(context.Context, T) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var in T
		err := json.NewDecoder(r.Body).Decode(&in)
		if errors.Is(err, io.EOF) { // a command without a body
			err = nil
		}
		var out any
		if err == nil {
			out, err = run(r.Context(), in)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(out) // the client may have disconnected
	}
}

// Run implements "bench floor". It opens the store, prints "ready listen=ADDR" to out, and serves commands until ctx is
// done.
func Run(ctx context.Context, store, emulatorURL, listen string, out io.Writer) error {
	p, err := Open(ctx, store, emulatorURL)
	if err != nil {
		return err
	}
	l, err := net.Listen("tcp", listen)
	if err != nil {
		return errors.Join(err, p.Close())
	}
	fmt.Fprintf(out, "ready listen=%s\n", l.Addr())
	return errors.Join(p.Serve(ctx, l), p.Close())
}
