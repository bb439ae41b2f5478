package codes

import (
	"cmp"
	"errors"
)

// codedError is an error that knows how it is reported to callers.
type codedError struct {
	code    *Code
	text    string
	message string // optional
}

func (e *codedError) Error() string { return e.text }

// New returns an error that is reported with this code. Callers see the code's Text or, if it has none, the text of the whole error.
func (c *Code) New(text string) error { return &codedError{code: c, text: text} }

// NewWithMessage is like New, but callers see message.
func (c *Code) NewWithMessage(text, message string) error { return &codedError{c, text, message} }

// Of returns the code that err carries, and the message for callers. If err wraps several codes, the outermost one counts. The code is
// nil if there is none.
func Of(err error) (code *Code, message string) {
	coded, ok := errors.AsType[*codedError](err)
	if !ok {
		return nil, ""
	}
	return coded.code, cmp.Or(coded.message, coded.code.Text, err.Error())
}
