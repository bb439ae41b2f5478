package account

import (
	"time"

	"session-manager/node/codes"
)

// Key is an API key that is stored in the database, so all nodes accept it.
type Key struct {
	Name    string
	Grants  string // the key's line in the format of a keys file, including its hash
	Expires time.Time
	Created time.Time
	Used    time.Time // last use, up to a minute behind; zero if never used
}

// ErrNameTaken means that a key with that name already exists.
var ErrNameTaken = codes.KeyExists.New("a key with that name already exists")
