package n8n

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"sync/atomic"
)

// pdfPath is where the relay serves samplePDF, for a flow that sends a file by its URL.
const pdfPath = "/invoice.pdf"

// delivery is a request from the cluster to a flow's webhook.
type delivery struct {
	path   string
	header http.Header
	body   []byte
}

// relay is a reverse proxy in front of n8n's webhooks. It keeps the latest delivery, so that a check can repeat or alter a request
// with a real signature.
type relay struct {
	*httptest.Server
	latest atomic.Pointer[delivery]
	// down makes the relay respond with 503, as a proxy does until n8n's readiness check passes. While n8n migrates its database, it
	// responds to every request with 200, which would acknowledge events.
	down atomic.Bool
}

func startRelay() *relay {
	r := &relay{}
	proxy := &httputil.ReverseProxy{Rewrite: func(p *httputil.ProxyRequest) {
		p.Out.URL.Scheme, p.Out.URL.Host, _ = strings.Cut(serverURL, "://")
	}}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+pdfPath, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(samplePDF()) })
	mux.HandleFunc("POST /", func(w http.ResponseWriter, req *http.Request) {
		if r.down.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		body, err := io.ReadAll(req.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		r.latest.Store(&delivery{path: req.URL.Path, header: req.Header.Clone(), body: body})
		req.Body = io.NopCloser(bytes.NewReader(body))
		proxy.ServeHTTP(w, req)
	})
	r.Server = httptest.NewServer(mux)
	return r
}
