package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"rsc.io/qr"

	"session-manager/node/codes"
)

// pairPollInterval is how often pair polls the account's status. A QR code is valid for at least 20 s.
// It is a variable so that tests can shorten it.
var pairPollInterval = time.Second

type pairCmd struct {
	Cliente uint64        `arg:"" name:"account"`
	Wait    time.Duration `default:"5m"`
	remote
}

// pairStatus holds the fields of GET /status that pair needs.
type pairStatus struct {
	State  string  `json:"state"`
	Action string  `json:"recommended_action"`
	QR     *string `json:"qr_code_base64"`
}

var errNotPaired = errors.New("not linked")

// Run shows the account's current QR code in the terminal until the account is READY.
func (c *pairCmd) Run(ctx context.Context, s streams) error {
	if c.Cliente == 0 {
		return usageError{errors.New("pair: expected a positive account ID")}
	}
	c.cliente = c.Cliente
	ctx, cancel := context.WithTimeoutCause(ctx, c.Wait, fmt.Errorf("%w after %v; run the command again for a new code", errNotPaired, c.Wait))
	defer cancel()
	last, picture, shown := pairStatus{}, "", ""
	var failure string // printed below each later code, because a code clears the screen
	for {
		var status pairStatus
		err := c.get(ctx, "/status", &status)
		switch {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case err != nil && last.State == "":
			return err // the first request fails if the URL or the key is wrong
		case err != nil:
			status = last // the account may be moving to another node
		}
		if status.Action == codes.OnHold.Text || status.Action == codes.SessionStopped.Text {
			return fmt.Errorf("account %d: %w: %s", c.Cliente, errNotPaired, status.Action)
		}
		if status.State != last.State {
			c.printState(s.out, status)
		}
		if status.State == "AUTH_FAILURE" {
			failure = "The last attempt ended with " + c.failureReason(ctx, status) + "\n"
		}
		if status.State == "QR_REQUIRED" && status.QR == nil && status.Action != last.Action { // WhatsApp asks for a passkey
			fmt.Fprintf(s.out, "Account %d: %s\n", c.Cliente, status.Action)
		}
		switch status.State {
		case "READY":
			return nil
		case "ERROR", "DISCONNECTED_BANNED":
			return fmt.Errorf("account %d: %w: %s", c.Cliente, errNotPaired, c.failureReason(ctx, status))
		}
		// The status has the code only as a picture. If fetching its text fails, the next poll tries again.
		var text []byte
		if status.QR != nil && *status.QR != picture && c.get(ctx, "/qr-code?format=raw", &text) == nil {
			picture = *status.QR
			if string(text) != shown {
				code, err := qr.Encode(string(text), qr.M)
				if err != nil {
					return err
				}
				shown = string(text)
				c.printCode(s.out, drawCode(code))
				fmt.Fprint(s.out, failure)
			}
		}
		last = status
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-time.After(pairPollInterval):
		}
	}
}

// printState announces a change of state.
func (c *pairCmd) printState(out io.Writer, status pairStatus) {
	switch status.State {
	case "READY":
		fmt.Fprintf(out, "Account %d is READY.\nConsole: %s/\n", c.Cliente, strings.TrimSuffix(c.URL, "/"))
	case "QR_REQUIRED":
	default:
		fmt.Fprintf(out, "Account %d is %s.\n", c.Cliente, status.State)
	}
}

// failureReason returns why the account can't be paired, using the hub's session route for details.
func (c *pairCmd) failureReason(ctx context.Context, status pairStatus) string {
	var hub struct {
		Message *string `json:"last_error_message"`
	}
	err := c.get(ctx, fmt.Sprintf("/api/session-manager/sessions/sender_%d", c.Cliente), &hub)
	if err != nil || hub.Message == nil {
		return status.State + ": " + status.Action
	}
	return status.State + ": " + *hub.Message
}

// printCode prints a rendered QR code. On a terminal it replaces the previous one.
func (c *pairCmd) printCode(out io.Writer, drawn string) {
	const clear, whiteOnBlack, plain = "\x1b[2J\x1b[H", "\x1b[97;40m", "\x1b[0m"
	if isTerminal(out) {
		drawn = clear + whiteOnBlack + strings.ReplaceAll(drawn, "\n", plain+"\n"+whiteOnBlack) + plain
	}
	fmt.Fprintf(out, "%s\nTo link account %d, scan this code in WhatsApp under Settings > Linked devices > Link a device.\n"+
		"The code refreshes automatically. If your phone shows an error, scan again.\n", drawn, c.Cliente)
}

// drawCode renders a QR code as text, with two rows of modules per line. It draws the light modules, which suits a terminal with a
// dark background.
func drawCode(code *qr.Code) string {
	const margin = 4 // in modules (ISO/IEC 18004, section 5.3.8); Black is false outside the code
	var b strings.Builder
	for y := -margin; y < code.Size+margin; y += 2 {
		for x := -margin; x < code.Size+margin; x++ {
			switch top, bottom := code.Black(x, y), code.Black(x, y+1); {
			case top && bottom:
				b.WriteString(" ")
			case top:
				b.WriteString("▄")
			case bottom:
				b.WriteString("▀")
			default:
				b.WriteString("█")
			}
		}
		b.WriteByte('\n')
	}
	return strings.TrimSuffix(b.String(), "\n")
}

func isTerminal(out io.Writer) bool {
	f, ok := out.(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}
