package account

import (
	"time"

	"session-manager/node/codes"
	"session-manager/node/ownership"
)

// Key is an API key that is stored in the database, so all nodes accept it.
type Key struct {
	Name    string
	Grants  string // the key's line in the format of a keys file, including its hash
	Expires time.Time
	Created time.Time
	Used    time.Time // last use, up to a minute behind; zero if never used

	Default       ownership.Cliente // the account of requests that name none; 0: none
	FormerSecrets []FormerSecret    // in the order in which they end
}

// FormerSecret is a secret of an API key that a rotation has replaced.
type FormerSecret struct {
	Hash []byte    `json:"hash"` // SHA-256
	Ends time.Time `json:"ends"`
}

// KeyDependents counts what acts on behalf of an API key, and therefore fails without it.
type KeyDependents struct {
	QueuedItems int `json:"queued_items"`
	Bridges     int `json:"bridges"`
	LinkingURLs int `json:"linking_urls"`
}

// Plus returns the sum of both counts.
func (d KeyDependents) Plus(other KeyDependents) KeyDependents {
	return KeyDependents{d.QueuedItems + other.QueuedItems, d.Bridges + other.Bridges, d.LinkingURLs + other.LinkingURLs}
}

// ErrNoKey means that the database has no key with that name.
var ErrNoKey = codes.KeyNotFound.New(codes.KeyNotFound.Text)

// ErrNameTaken means that a key with that name already exists.
var ErrNameTaken = codes.KeyExists.New("a key with that name already exists")
