package app

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/pprof"
	"sync"
	"time"

	"session-manager/router"
)

// pprofHandler serves the process's profiles on a dedicated mux. Package pprof also registers itself on the default
// mux, which is never served.
func pprofHandler() http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("/debug/pprof/", pprof.Index)
	mux.HandleFunc("/debug/pprof/cmdline", pprof.Cmdline)
	mux.HandleFunc("/debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("/debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("/debug/pprof/trace", pprof.Trace)
	return rejectBodies(mux)
}

// rejectBodies allows only GET and HEAD requests without a body. No profile needs one, and some pprof handlers would
// parse up to 10 MB of form data from any caller.
func rejectBodies(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet && r.Method != http.MethodHead || r.ContentLength != 0 {
			// limits how long the server discards the rest of the body
			_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(pprofHeaderTimeout))
			w.Header().Set("Connection", "close")
			http.Error(w, "only GET and HEAD requests without a body are allowed", http.StatusMethodNotAllowed)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// checkOrigin rejects requests from foreign web pages, because this port requires no API key.
func checkOrigin(origins router.Origins, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if code := origins.Check(r.Host, r.Header.Get("Origin")); code != nil {
			http.Error(w, code.Name+": "+code.Text, code.Status)
			return
		}
		next.ServeHTTP(w, r)
	})
}

const (
	pprofHeaderTimeout  = 10 * time.Second
	pprofIdleTimeout    = 90 * time.Second
	pprofMaxHeaderBytes = 16 << 10
)

// serveProfiles serves pprof until ctx is done, if the port is configured. A failure doesn't stop the node.
func (p ports) serveProfiles(ctx context.Context, servers *sync.WaitGroup, origins router.Origins, log *slog.Logger) {
	if p.profile == nil {
		return
	}
	log.Info("listening for pprof requests", "listen", p.profile.Addr().String())
	// There is no write timeout, because the caller chooses a profile's duration.
	server := &http.Server{
		Handler:           checkOrigin(origins, pprofHandler()),
		ReadHeaderTimeout: pprofHeaderTimeout,
		IdleTimeout:       pprofIdleTimeout,
		MaxHeaderBytes:    pprofMaxHeaderBytes,
	}
	servers.Go(func() {
		stop := context.AfterFunc(ctx, func() { _ = server.Close() })
		defer stop()
		if err := server.Serve(p.profile); !errors.Is(err, http.ErrServerClosed) {
			log.Warn("the pprof server stopped", "err", err)
		}
	})
}
