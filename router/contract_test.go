package router

import (
	"bytes"
	_ "embed"
	"encoding/base64"
	"errors"
	"fmt"
	"image"
	_ "image/png"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/makiuchi-d/gozxing"
	gozxingqr "github.com/makiuchi-d/gozxing/qrcode"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

const cliente = "X-Cliente-Id: 51"

//go:embed testdata/contract.txt
var contract string

// example is a request of the contract, with its response.
type example struct {
	name, session      string
	method, path, body string
	headers            []string
	code               int
	want               string
}

// examples parses the contract.
func examples(t *testing.T) (list []example) {
	t.Helper()
	for _, text := range strings.Split(contract, "\n# ")[1:] {
		parts := strings.Split(strings.TrimSpace(text), "\n\n")
		lines := strings.Split(parts[0], "\n")
		e := example{name: lines[0]}
		lines = lines[1:]
		if session, ok := strings.CutPrefix(lines[0], "session "); ok {
			e.session, lines = session, lines[1:]
		}
		e.method, e.path, _ = strings.Cut(lines[0], " ")
		e.headers = lines[1:]
		if len(parts) == 3 {
			e.body = strings.ReplaceAll(parts[1], `\xff`, "\xff")
		}
		code, resp, _ := strings.Cut(parts[len(parts)-1], " ")
		var err error
		if e.code, err = strconv.Atoi(code); err != nil {
			t.Fatalf("%s: %v", e.name, err)
		}
		e.want = resp
		list = append(list, e)
	}
	return list
}

// set puts the fixture in an example's situation: "READY", "ERROR, last error X: why", "READY, sends fail: why",
// "ERROR, pairing fails: why", or "unknown" for an account that never existed. A QR code expires at soon.
func (w *fixture) set(situation string, soon time.Time) {
	at := time.Date(2026, 1, 4, 12, 34, 56, 0, time.UTC)
	state, more, _ := strings.Cut(situation, ", ")
	now := account.Snapshot{State: account.State(state)}
	switch now.State {
	case "unknown":
		w.known, now.State = false, ""
	case account.Ready:
		now.Phone, now.ConnectedAt = "+5491100000001", at
	case account.QRRequired:
		now.QR, now.QRGenerated, now.QRExpires = "code", at, soon
	}
	s := newFakeSession(now)
	what, why, _ := strings.Cut(more, ": ")
	switch what {
	case "last error X":
		s.snapshot.LastError = account.ErrorInfo{Code: "X", Message: why}
	case "sends fail":
		s.sendErr = errorOf(why)
	case "pairing fails":
		s.renewErr = errorOf(why)
	}
	w.session, w.locations[51] = s, account.OwnerLocation{Owner: "n1", Mine: true}
}

// errorOf returns the known error with this text, or a new one.
func errorOf(text string) error {
	if text == "credential store unavailable" { // the contract's name for this error
		return account.ErrStoreUnavailable
	}
	for _, err := range []error{account.ErrInvalidRecipient, account.ErrNoRecipientDevice, account.ErrKeyReused,
		account.ErrAlreadyPaired, ownership.ErrUnknownOutcome} {
		if err.Error() == text {
			return err
		}
	}
	return errors.New(text)
}

// Every example of the contract gets exactly its documented body.
func TestContract(t *testing.T) {
	t.Parallel()
	expires := regexp.MustCompile(`"expires_in":[12][0-9]`)
	for _, e := range examples(t) {
		t.Run(e.name, func(t *testing.T) {
			t.Parallel()
			soon := time.Now().Add(31 * time.Second)
			w := newFixture()
			w.set(e.session, soon)
			got := fetch(t, e.method, "http://"+start(t, w, nil).public+e.path, e.body, e.headers...)
			if got.code != e.code {
				t.Errorf("code %d, want %d", got.code, e.code)
			}
			body := got.body
			if at := strings.Index(body, "data:image/png;base64,"); at >= 0 {
				url := body[at : at+strings.Index(body[at:], `"`)]
				if scanned := scan(t, url); scanned != "code" {
					t.Errorf("the QR code contains %q", scanned)
				}
				body = strings.Replace(body, url, "QR", 1)
			}
			body = expires.ReplaceAllString(body, `"expires_in":30`) // some seconds may have passed
			if want := strings.ReplaceAll(e.want, "SOON", soon.UTC().Format(time.RFC3339)); body != want {
				t.Errorf("body\n%s\nwant\n%s", body, want)
			}
			if kind := got.header.Get("Content-Type"); !strings.HasPrefix(kind, "application/json") {
				t.Errorf("content type %q", kind)
			}
			if retry := got.header.Get("Retry-After"); (retry != "") != (e.code == 503) {
				t.Errorf("Retry-After %q on a %d", retry, e.code)
			}
		})
	}
}

func TestWhatsAppRejectionsMapToErrorCodes(t *testing.T) {
	t.Parallel()
	until := time.Now().Add(time.Hour)
	for _, row := range []struct {
		name  string
		err   error
		code  int
		retry string
		want  string
	}{
		{"recipient", &account.RejectedError{Code: 463}, 403, "",
			`"code":"RECIPIENT_REFUSED","message":"WhatsApp does not allow this account to message this recipient (463); the ` +
				`recipient has to write ` +
				`first","whatsapp_code":463}`},
		{"lock", &account.RejectedError{Code: 463, Until: until}, 429, "3599",
			`"code":"REACHOUT_LOCKED","message":"WhatsApp has temporarily blocked this account from starting new chats; wait for ` +
				`Retry-After","whatsapp_code":463,"until":"` + until.UTC().Format("2006-01-02T15:04:05.000Z07:00") + `"}`},
		{"rate", &account.RejectedError{Code: 429}, 429, "60",
			`"code":"WHATSAPP_RATE_LIMITED","message":"WhatsApp is rate limiting this account (429); send more ` +
				`slowly","whatsapp_code":429}`},
		{"rate, code 420", &account.RejectedError{Code: 420}, 429, "60",
			`"code":"WHATSAPP_RATE_LIMITED","message":"WhatsApp is rate limiting this account (420); send more ` +
				`slowly","whatsapp_code":420}`},
		{"another code", &account.RejectedError{Code: 479}, 422, "",
			`"code":"SEND_REFUSED","message":"WhatsApp rejected the message with code 479","whatsapp_code":479}`},
		{"unknown number", account.ErrNotOnWhatsApp, 404, "",
			`"code":"NOT_ON_WHATSAPP","message":"This number is not on WhatsApp; check its country code and area code"}`},
		{"unknown group", account.ErrGroupUnknown, 404, "", `"code":"GROUP_UNKNOWN","message":"Group not found"}`},
		{"not in the group", account.ErrNotInGroup, 403, "", `"code":"RECIPIENT_REFUSED","message":"This account is not in the group"}`},
		{"no response to a query", account.ErrNoResponse, 503, "1",
			`"code":"WHATSAPP_UNAVAILABLE","message":"WhatsApp did not respond, and the message was not sent; retry"}`},
	} {
		t.Run(row.name, func(t *testing.T) {
			s := newFakeSession(account.Snapshot{State: account.Ready})
			s.sendErr = fmt.Errorf("wrapped: %w", row.err)
			w := newFixture()
			w.session = s
			w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
			r := start(t, w, nil)
			got := fetch(t, "POST", "http://"+r.public+"/send", `{"to":"5491100000002","message":"hola"}`, cliente)
			if want := `{"error":true,` + row.want; got.code != row.code || got.errorBody() != want {
				t.Errorf("got %d %s\nwant %d %s", got.code, got.body, row.code, want)
			}
			if retry := got.header.Get("Retry-After"); (retry == "") != (row.retry == "") || len(retry) != len(row.retry) {
				t.Errorf("Retry-After %q, want about %q", retry, row.retry)
			}
		})
	}
}

// scan decodes the QR code in a data URL.
func scan(t *testing.T, url string) string {
	t.Helper()
	png, err := base64.StdEncoding.DecodeString(strings.TrimPrefix(url, "data:image/png;base64,"))
	if err != nil {
		t.Fatal(err)
	}
	picture, _, err := image.Decode(bytes.NewReader(png))
	if err != nil {
		t.Fatal(err)
	}
	bitmap, err := gozxing.NewBinaryBitmapFromImage(picture)
	if err != nil {
		t.Fatal(err)
	}
	result, err := gozxingqr.NewQRCodeReader().Decode(bitmap, nil)
	if err != nil {
		t.Fatal(err)
	}
	return result.GetText()
}

func TestReadyzReportsTheReason(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.ready = errors.New("no lease: etcd http://10.0.0.9:2379: connection refused")
	got := fetch(t, "GET", "http://"+start(t, w, nil).public+"/readyz", "")
	if want := `{"error":true,"code":"NOT_READY","message":"no lease: etcd … connection refused"}`; got.code != 503 ||
		got.errorBody() != want {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
}

func TestSendWaitsForReady(t *testing.T) {
	t.Parallel()
	s := newFakeSession(account.Snapshot{State: account.Reconnecting})
	w := newFixture()
	w.session = s
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, nil)
	done := fetchAsync(t, "POST", "http://"+r.public+"/send", body, cliente)
	testwait.Eventually(t, "the send to reach the session", func() bool { return s.woken.Load() > 0 })
	s.setSnapshot(account.Snapshot{State: account.Ready})
	if got := <-done; got.code != 200 {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
	if m := s.messages(); len(m) != 1 || m[0].Key == "" {
		t.Errorf("got %+v, want one message with a generated key", m)
	}
}
