package account

import (
	"errors"
	"time"
)

// Key is an API key that all nodes take.
type Key struct {
	Name    string
	Grants  string // its line in a keys file, which has its hash
	Expires time.Time
	Created time.Time
	Used    time.Time // a minute behind; zero: never
}

// ErrNameTaken means that there is a key of that name.
var ErrNameTaken = errors.New("a key of that name exists")
