package router

import (
	"errors"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

// Error responses reveal no host names, addresses or database names. Even a malformed request gets a request ID.
func TestErrorResponsesHideTheDeployment(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.ready = errors.New("failed to connect to `user=sm database=prod`: 10.1.2.3:5432 (pg.internal): dial error")
	w.localErr = errors.New("etcd http://etcd1.internal:2379: context deadline exceeded")
	w.placementErr = errors.New("etcd http://etcd1.internal:2379: no leader")
	w.locations[51] = account.OwnerLocation{Placement: "n1", PlacementMine: true}
	down := reservedAddress(t)
	w.locations[52] = account.OwnerLocation{Owner: "n2", Address: down}
	r := start(t, w, func(c *Config) {
		c.Limits.RequestTimeout, c.Limits.SendTimeout = 300*time.Millisecond, 300*time.Millisecond
	})
	for _, at := range []string{r.public, r.trusted, r.peer} {
		for _, request := range [][3]string{{"GET", "/readyz", ""}, {"GET", "/health", ""}, {"GET", "/status", "51"}, {"POST", "/send", "51"},
			{"GET", "/status", "52"},
			{"GET", "/api/session-manager/sessions/sender_52", ""}, {"PUT", "/drains/n1", ""}} {
			got := fetch(t, request[0], "http://"+at+request[1], body, "X-Cliente-Id: "+request[2])
			for _, secret := range []string{"internal", "sm ", "prod", "10.1", "5432", "2379", down} {
				if strings.Contains(got.body, secret) {
					t.Errorf("%v reveals %q: %s", request, secret, got.body)
				}
			}
		}
	}
	if got := raw(t, r.public, "GET"); !strings.Contains(got, "X-Request-Id: ") {
		t.Errorf("%.300q", got)
	}
}

// Many routes show the last error of a session or node. That doesn't reveal the deployment either.
func TestLastErrorsHideTheDeployment(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Error, LastError: account.ErrorInfo{Code: "STORE",
		Message: `FATAL: role "sm" does not exist at pg.internal:5432`}})
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	w.whatsAppErr = errors.New("proxy pg.internal:3128: the host does not exist")
	w.note = "etcd http://sm.internal:2379 does not exist"
	r := start(t, w, nil)
	for _, request := range [][2]string{{"GET", "/health"}, {"GET", "/readyz"}, {"GET", "/status"}, {"POST", "/session/restart"},
		{"GET", "/api/session-manager/sessions/sender_51"}, {"POST", "/api/session-manager/sessions/sender_51/qr"}} {
		got := fetch(t, request[0], "http://"+r.public+request[1], "", cliente)
		shown := got.header.Get("X-Session-Error") + got.body
		if !strings.Contains(shown, "does not exist") || strings.Contains(shown, "internal") || strings.Contains(shown, "sm") {
			t.Errorf("%v: %d %s", request, got.code, shown)
		}
	}
}
