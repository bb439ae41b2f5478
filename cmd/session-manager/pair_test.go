package main

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/qrcode"
)

// scanCode decodes a rendered QR code as a camera would.
func scanCode(t *testing.T, drawn string) string {
	t.Helper()
	lines := strings.Split(drawn, "\n")
	const size = 4
	width := len([]rune(lines[0]))
	picture := image.NewGray(image.Rect(0, 0, width*size, 2*len(lines)*size))
	for y, line := range lines {
		for x, r := range []rune(line) {
			for half, lit := range []bool{r == '█' || r == '▀', r == '█' || r == '▄'} {
				for i := range size * size {
					if lit {
						picture.SetGray(x*size+i%size, (2*y+half)*size+i/size, color.Gray{Y: 255})
					}
				}
			}
		}
	}
	bitmap, err := gozxing.NewBinaryBitmapFromImage(picture)
	if err != nil {
		t.Fatal(err)
	}
	result, err := qrcode.NewQRCodeReader().Decode(bitmap, nil)
	if err != nil {
		t.Fatalf("%v\n%s", err, drawn)
	}
	return result.GetText()
}

// The command draws each code once, in a scannable form, and exits when the account is READY.
func TestPairShowsEachCodeUntilReady(t *testing.T) {
	defer func(interval time.Duration) { pairPollInterval = interval }(pairPollInterval)
	pairPollInterval = time.Millisecond
	first, second := strings.Repeat("2@first,", 25), strings.Repeat("2@second,", 25)
	var polls atomic.Int32
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Header.Get("X-Cliente-Id") != "51" || r.Header.Get("X-API-Key") != "smk_x" {
			t.Errorf("%s: %v", r.URL, r.Header)
		}
		if r.URL.RequestURI() == "/qr-code?format=raw" {
			fmt.Fprint(w, map[int32]string{2: first, 4: second}[polls.Load()])
			return
		}
		if r.URL.Path != "/status" {
			fmt.Fprint(w, `{"last_error_message":"another number"}`)
			return
		}
		state, code := "READY", "null"
		switch n := polls.Add(1); n {
		case 1:
			state = "AUTH_FAILURE"
		case 2:
			state, code = "QR_REQUIRED", `"first picture"`
		case 3:
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		case 4:
			state, code = "QR_REQUIRED", `"second picture"`
		}
		fmt.Fprintf(w, `{"cliente_id":51,"state":%q,"qr_code_base64":%s,"recommended_action":"x"}`, state, code)
	}))
	defer node.Close()
	t.Setenv("SESSION_MANAGER_API_KEY", "smk_x")
	var out, errOut bytes.Buffer
	if code := run([]string{"pair", "51", "--url", node.URL}, &out, &errOut); code != 0 {
		t.Fatalf("exit %d, %s", code, errOut.String())
	}
	if !strings.Contains(out.String(), "AUTH_FAILURE: another number") {
		t.Error("the output lacks the reason for the failed attempt")
	}

	var codes, block []string
	for line := range strings.Lines(out.String() + "\n") {
		if line = strings.TrimSuffix(line, "\n"); strings.ContainsAny(line, "█▀▄") {
			block = append(block, line)
		} else if len(block) > 0 {
			codes, block = append(codes, scanCode(t, strings.Join(block, "\n"))), nil
		}
	}
	if len(codes) != 2 || codes[0] != first || codes[1] != second ||
		!strings.HasSuffix(out.String(), "\nAccount 51 is READY.\nConsole: "+node.URL+"/\n") {
		t.Errorf("codes %q in\n%s", codes, out.String())
	}
}

func TestPairReportsWhyItFailed(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/status" {
			fmt.Fprint(w, `{"state":"DISCONNECTED_BANNED","recommended_action":"Number banned","qr_code_base64":null}`)
			return
		}
		fmt.Fprint(w, `{"last_error_message":"the account is locked"}`)
	}))
	defer node.Close()
	for want, args := range map[string][]string{
		"the account is locked": {"pair", "51", "--url", node.URL},
		"connection refused":    {"pair", "51", "--url", "http://127.0.0.1:1"},
		"positive account ID":   {"pair", "0"},
	} {
		var out, errOut bytes.Buffer
		if code := run(args, &out, &errOut); code == 0 || strings.Count(errOut.String(), "\n") != 1 || !strings.Contains(errOut.String(), want) {
			t.Errorf("%v: exit %d, %q", args, code, errOut.String())
		}
	}
}
