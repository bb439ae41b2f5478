package endtoend_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/ports"
)

func TestClientRules(t *testing.T) {
	t.Parallel()
	withClients(t, func(t *testing.T, driver clientDriver) {
		t.Run("retries only what is safe", driver.checkRetries)
		t.Run("tells a refused connection from a timeout", driver.checkNetworkErrors)
		t.Run("verifies webhooks", driver.checkVerification)
		t.Run("downloads only from its own URL", driver.checkDownloads)
	})

	t.Run("Python with asyncio", func(t *testing.T) {
		t.Parallel()
		driver := clientDriver(append(pythonWithClient(t, "testdata/clients/driver.py"), "--async"))
		driver.checkRetries(t)
		driver.checkNetworkErrors(t)
		driver.checkDownloads(t)
	})
}

func (d clientDriver) checkDownloads(t *testing.T) {
	const path = "/messages/A/media?sender=1%40lid"
	internal := serveHandler(t, func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.RequestURI) })
	public := serveHandler(t, func(_ http.ResponseWriter, r *http.Request) { t.Errorf("another host got a request for %s", r.URL) })

	var calls []clientCall
	for _, base := range []string{public, public + "/messages/wa", internal + "/in/wa"} {
		calls = append(calls, clientCall{Route: "download " + base + path, URL: internal + "/in", APIKey: "secret"})
	}
	for i, got := range d.run(t, calls...) {
		if want := fmt.Sprintf("%x", "/in"+path); got.String() != want {
			t.Errorf("%s: got %s, want %s", calls[i].Route, got, want)
		}
	}
}

func (d clientDriver) checkRetries(t *testing.T) {
	type script = []http.HandlerFunc
	reject := func(status int, code string, headers ...string) http.HandlerFunc {
		return fixedResponse(status, `{"error":true,"code":"`+code+`"}`, headers...)
	}
	page := func(status int) http.HandlerFunc { return fixedResponse(status, "<html>") }
	ok := fixedResponse(200, `{"message_id":"A"}`)
	const sent = "map[message_id:A]"

	rows := []struct {
		route     string
		responses script // the client must request exactly these
		want      string
	}{
		{"send", script{page(502), dropResponse, ok}, sent},
		{"send", script{cutResponse, reject(504, "OUTCOME_UNKNOWN"), ok}, sent},
		{"send", script{fixedResponse(200, `{"ok":`, "Content-Type", "application/json"), ok}, sent},
		{"send", script{fixedResponse(424, `{"error":true,"code":"MEDIA_FETCH_FAILED","retryable":true}`), ok}, sent},
		{"send", script{reject(424, "MEDIA_FETCH_FAILED")}, "424 MEDIA_FETCH_FAILED"},
		{"send", script{reject(500, "INTERNAL_ERROR")}, "500 INTERNAL_ERROR unknown"},
		{"send", script{reject(429, "RATE_LIMITED", "Retry-After", "3600")}, "429 RATE_LIMITED"},
		{"send", script{reject(503, "NOT_READY", "Retry-After", "Fri, 01 Jan 2100 00:00:00 GMT")}, "503 NOT_READY"},
		{"send", script{dropResponse, reject(503, "NOT_READY", "Retry-After", "3600")}, "503 NOT_READY unknown"},
		{"send", script{page(200)}, "200 UNEXPECTED_RESPONSE unknown"},
		{"send", script{fixedResponse(200, `{"status":"ok"}`)}, "200 UNEXPECTED_RESPONSE unknown"},
		{"send", script{page(413)}, "413 UNEXPECTED_RESPONSE"},
		{"POST /webhooks", script{reject(503, "NOT_READY"), reject(429, "RATE_LIMITED"), ok}, sent},
		{"POST /webhooks", script{page(503)}, "503 UNEXPECTED_RESPONSE unknown"},
		{"POST /webhooks/1/rotate-secret", script{dropResponse}, "0 NETWORK_ERROR unknown"},
		{"POST /webhooks/1/pause?a=b/c", script{dropResponse, fixedResponse(204, "")}, "map[]"},
		{"POST /session/logout", script{reject(502, "LOGOUT_NOT_CONFIRMED")}, "502 LOGOUT_NOT_CONFIRMED unknown"},
		{"GET /qr-code", script{fixedResponse(404, `{"ok":false,"error":"QR_NOT_AVAILABLE"}`), ok}, sent},
		{"GET /chats", script{fixedResponse(302, "", "Location", "/wa/elsewhere")}, "302 UNEXPECTED_RESPONSE"},
		{"download /messages/A/media", script{cutResponse, fixedResponse(200, "\xff\x00")}, "ff00"},
		{"download URL/messages/A/media", script{fixedResponse(200, "\xff")}, "ff"},
	}

	calls := make([]clientCall, len(rows))
	keys := make([]chan string, len(rows))
	for i, row := range rows {
		keys[i] = make(chan string, 100)
		url := serveHandler(t, func(w http.ResponseWriter, r *http.Request) {
			if !strings.HasPrefix(r.URL.Path, "/wa/") || strings.Contains(r.URL.Path, "//") || r.Header.Get("X-API-Key") != "secret" {
				t.Errorf("row %d: a request for %s with %v", i, r.URL, r.Header)
			}
			keys[i] <- r.Header.Get("Idempotency-Key")
			append(row.responses, ok)[min(len(keys[i])-1, len(row.responses))](w, r)
		})
		calls[i] = clientCall{Route: strings.Replace(row.route, "URL", url+"/wa", 1), URL: url + "/wa/", APIKey: "secret"}
	}

	for i, got := range d.run(t, calls...) {
		row := rows[i]
		if got.String() != row.want || len(keys[i]) != len(row.responses) {
			t.Fatalf("row %d: %s after %d attempts, want %s after %d", i, got, len(keys[i]), row.want, len(row.responses))
		}

		first := <-keys[i]
		if first == "" && row.route == "send" || got.Code != "" && got.Key != first {
			t.Errorf("row %d: the request has the key %q, and the error %q", i, first, got.Key)
		}
		for len(keys[i]) > 0 {
			if key := <-keys[i]; key != first {
				t.Errorf("row %d: the key changed from %q to %q", i, first, key)
			}
		}
	}
}

func (d clientDriver) checkNetworkErrors(t *testing.T) {
	unused, err := ports.Reserve(ports.Loopback)
	if err != nil {
		t.Fatal(err)
	}
	defer unused.Close()
	silent := serveHandler(t, func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body) // only then does the server notice a closed connection
		<-r.Context().Done()
	})

	got := d.run(t,
		clientCall{Route: "send", URL: "http://" + unused.Address(), Key: "order-7", Options: object{"retry_seconds": 0.3}},
		clientCall{Route: "send", URL: silent, Options: object{"retry_seconds": 0, "timeout_seconds": 0.2}})
	if fmt.Sprint(got) != "[0 NETWORK_ERROR 0 NETWORK_ERROR unknown]" || got[0].Key != "order-7" {
		t.Errorf("got %#v", got)
	}
}

func (d clientDriver) checkVerification(t *testing.T) {
	const body = `{"id":"ñ"}`
	secret := func(key string) string { return "whsec_" + base64.StdEncoding.EncodeToString([]byte(key)) }
	sign := func(age time.Duration, keys ...string) object {
		timestamp := fmt.Sprint(time.Now().Add(-age).Unix())
		signatures := "v2,ñ"
		for _, key := range keys {
			mac := hmac.New(sha256.New, []byte(key))
			fmt.Fprintf(mac, "evt_1.%s.%s", timestamp, body)
			signatures += " v1," + base64.StdEncoding.EncodeToString(mac.Sum(nil))
		}
		return object{"Webhook-Id": "evt_1", "webhook-timestamp": timestamp, "webhook-signature": signatures}
	}
	verify := func(body string, headers object, secret any) clientCall {
		return clientCall{Route: "verify", Body: body, Headers: headers, Secret: secret}
	}

	for want, calls := range map[string][]clientCall{
		"map[id:ñ]": {
			verify(body, sign(0, "new", "old"), secret("old")),
			verify(body, sign(time.Minute, "new"), []string{secret("old"), secret("new")}),
		},
		"0 INVALID_SIGNATURE": {
			verify(body, sign(0, "old"), secret("new")),
			verify(body+" ", sign(0, "new"), secret("new")),
			verify(body, sign(6*time.Minute, "new"), secret("new")),
			verify(body, sign(-time.Hour, "new"), secret("new")),
			verify(body, object{}, secret("new")),
			verify(body, sign(0, ""), ""),
			verify(body, sign(0, ""), "x"),
		},
	} {
		for i, got := range d.run(t, calls...) {
			if got.String() != want {
				t.Errorf("%+v: got %s, want %s", calls[i], got, want)
			}
		}
	}
}
