package selftest

import (
	"errors"
	"runtime/debug"
	"time"
)

// Report is the outcome of a run, for a bug report. It has only names and codes of the product, so that it can't reveal a phone number or
// the content of a message. Keep error messages out of it.
type Report struct {
	Version     string    `json:"version"`
	NodeVersion string    `json:"node_version"`
	Whatsmeow   string    `json:"whatsmeow_version"` // of this program, which is the node's if the versions are equal
	StartedAt   time.Time `json:"started_at"`
	Checks      []Outcome `json:"checks"`
	Stopped     string    `json:"stopped,omitempty"` // why the run ended early
}

// The values of Report.Stopped.
const (
	stoppedInterrupted = "interrupted"
	stoppedLimited     = "limited"
	stoppedLoggedOut   = "logged_out"
)

// Outcome is the outcome of one check.
type Outcome struct {
	Name         string `json:"name"`
	Result       result `json:"result"`
	Code         string `json:"code,omitempty"` // the API's error code, NOT_SEEN or WRONG_RESULT
	Status       int    `json:"http_status,omitempty"`
	WhatsAppCode int    `json:"whatsapp_code,omitempty"`
}

type result string

const (
	passed      result = "passed"
	failed      result = "failed"
	skipped     result = "skipped"
	unconfirmed result = "unconfirmed" // WhatsApp accepted the request, but only a phone can show the result
)

var (
	// errSkipped means that a check needs the result of one that failed.
	errSkipped = errors.New("it builds on a check that failed")
	// errWrongResult means that something arrived, but not what was sent.
	errWrongResult = errors.New("wrong result")
)

func newReport(o Options) Report {
	report := Report{Version: o.Version, StartedAt: time.Now().UTC().Truncate(time.Second), Checks: []Outcome{}}
	if build, ok := debug.ReadBuildInfo(); ok {
		for _, module := range build.Deps {
			if module.Path == "go.mau.fi/whatsmeow" {
				report.Whatsmeow = module.Version
			}
		}
	}
	return report
}

func newOutcome(c check, err error) Outcome {
	failure, isResponse := errors.AsType[*APIError](err)
	switch {
	case err == nil && c.needsPhone:
		return Outcome{Name: c.name, Result: unconfirmed}
	case err == nil:
		return Outcome{Name: c.name, Result: passed}
	case errors.Is(err, errSkipped):
		return Outcome{Name: c.name, Result: skipped}
	case isResponse:
		return Outcome{Name: c.name, Result: failed, Code: failure.Code, Status: failure.Status, WhatsAppCode: failure.WhatsAppCode}
	case errors.Is(err, errNotSeen):
		return Outcome{Name: c.name, Result: failed, Code: "NOT_SEEN"}
	case errors.Is(err, errWrongResult):
		return Outcome{Name: c.name, Result: failed, Code: "WRONG_RESULT"}
	}
	return Outcome{Name: c.name, Result: failed}
}
