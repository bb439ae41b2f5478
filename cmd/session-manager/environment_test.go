package main

import (
	"bytes"
	"log/slog"
	"slices"
	"strings"
	"testing"
)

// The error names both the misspelled variable and the intended one.
func TestMisspelledVariableFailsStartup(t *testing.T) {
	for name, intended := range map[string]string{
		"SESSION_MANAGER_STROE": "SESSION_MANAGER_STORE", "SESSION_MANAGER_API_KEY_FILE": "SESSION_MANAGER_API_KEYS_FILE",
		"SESSION_MANAGER_LISTEN_": "SESSION_MANAGER_LISTEN", "SESSION_MANAGER_DATE": "SESSION_MANAGER_DATA",
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(name, "x")
			var out, errOut bytes.Buffer
			code := run([]string{"serve", "--start-rate=-1"}, &out, &errOut)
			if code != 2 || strings.Count(errOut.String(), "\n") != 1 || !strings.Contains(errOut.String(), name+":") ||
				!strings.Contains(errOut.String(), intended) {
				t.Errorf("exit %d, %q; want 2 and one line with %s and %s", code, errOut.String(), name, intended)
			}
		})
	}
}

// Variables that clients and Kubernetes set are ignored silently. All other unknown variables are logged in one line.
func TestUnrelatedVariablesAreTolerated(t *testing.T) {
	parser, err := newParser(new(cli))
	if err != nil {
		t.Fatal(err)
	}
	const service, port = "SESSION_MANAGER_SERVICE_", "SESSION_MANAGER_PORT"
	serve, err := parser.Parse([]string{"serve"})
	if err != nil {
		t.Fatal(err)
	}
	others := []string{"HOME", "PATH", "MODE", "NODE", "TZ", "UID", "IMAGE", "TAG"}
	for i, name := range others {
		others[i] = "SESSION_MANAGER_" + name
	}
	unknown, err := checkEnvironment(parser.Model, serve.Flags(), append([]string{
		"SESSION_MANAGER_BASE_URL=http://a", "SESSION_MANAGER_URL=http://a", service + "HOST=10.0.0.1", service + "PORT=8080",
		service + "PORT_HTTP=8080", port + "=tcp://10.0.0.1:8080", port + "_8080_TCP=tcp://10.0.0.1:8080", port + "_8080_TCP_PROTO=tcp",
		port + "_8080_TCP_PORT=8080", port + "_8080_TCP_ADDR=10.0.0.1", "SESSION_MANAGER_PEERS_PORT_7946_UDP_ADDR=10.0.0.1",
		"SESSION_MANAGER_PEERS_SERVICE_HOST=10.0.0.1", "SESSION_MANAGER_STORE=sqlite:x", "SESSION_MANAGER_CONFIG=x", "HOME=/",
	}, others...))
	if err != nil || !slices.Equal(unknown, others) {
		t.Errorf("got unknown variables %q, %v", unknown, err)
	}
	var log bytes.Buffer
	unknown.log(slog.New(slog.NewTextHandler(&log, nil)))
	unknownVariables(nil).log(slog.New(slog.NewTextHandler(&log, nil)))
	if strings.Count(log.String(), "\n") != 1 || !strings.Contains(log.String(), "SESSION_MANAGER_IMAGE") {
		t.Errorf("got log %q, want one line with the unknown variables", log.String())
	}
}
