package server

import "errors"

// Errors returned by control operations. The control API maps them to 400, 404, 409, 502 and 503.
var (
	// ErrBadInput means that the request is invalid.
	ErrBadInput = errors.New("bad input")
	// ErrNotFound means that the phone, device or group doesn't exist.
	ErrNotFound = errors.New("not found")
	// ErrConflict means that the current state forbids the operation, such as an expired code or an existing phone.
	ErrConflict = errors.New("conflict")
	// ErrPairing means that the code was valid, but the client rejected the pairing or didn't respond.
	ErrPairing = errors.New("pairing refused by the client")
	// ErrClosed means that the emulator is closed.
	ErrClosed = errors.New("emulator closed")
)
