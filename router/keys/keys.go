// Package keys holds the API keys of the public port: which callers may use it, and for which accounts.
//
// A key consists of 32 random bytes and is shown once, when it is created. The file stores only its SHA-256 hash. A slow password
// hash isn't needed, because a random key can't be guessed, and a request costs a single hash. Each line describes one key:
//
//	NAME SHA256HEX CLIENTES [SCOPES [CHATS]]     CLIENTES: "*", or numbers separated by commas
//	                                             SCOPES: any of read, send, control, webhooks, metrics and, with "*", operator
//	                                             CHATS: JIDs separated by commas
//
// Without SCOPES a key has the first four scopes, and also operator if CLIENTES is "*". With CHATS it is limited to those chats,
// and can have only the scopes read and send.
//
// Blank lines and lines that start with # are ignored.
package keys

import (
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

var (
	// ErrMalformed means that a line of the file is invalid. The error includes the line number.
	ErrMalformed = errors.New("malformed keys file")
	// ErrNameTaken means that a key of that name exists.
	ErrNameTaken = account.ErrNameTaken
	// ErrUnknownName means that no key of that name exists.
	ErrUnknownName = errors.New("no key with that name exists")
	// ErrInvalidName means that a name isn't 1 to 64 letters, digits, dots, dashes and underscores.
	ErrInvalidName = errors.New("a key name must be 1 to 64 letters, digits, dots, dashes or underscores")
)

// Grant holds the permissions of a key, for a caller who presents one of its secrets. After a rotation, a key has a Grant for each secret
// that still works. Reference identifies the key, and File.Current follows the secret.
type Grant struct {
	Name     string
	All      bool                // valid for every account
	Clientes []ownership.Cliente // sorted; unused if All is set
	Scopes   Scopes              // at least one
	Chats    []string            // sorted canonical JIDs of the only chats that the key may use; nil: no limit
	Expires  time.Time           // zero: never
	Default  ownership.Cliente   // see DefaultAccount
	used     *atomic.Bool        // whether it was used since the last report; nil: not tracked

	clusterRef string // see Reference; empty for a key from a file
	withheld   Scopes // see Without

	// These describe the secret.
	hash       [sha256.Size]byte
	SecretEnds time.Time // zero unless a rotation has replaced it
}

// Allows reports whether the key is valid for the account.
func (g *Grant) Allows(c ownership.Cliente) bool {
	if g.All {
		return true
	}
	_, found := slices.BinarySearch(g.Clientes, c)
	return found
}

// Permits reports whether the key has a scope for an account.
func (g *Grant) Permits(c ownership.Cliente, scope Scopes) bool {
	return g.Allows(c) && g.HasScope(scope)
}

// DefaultAccount returns the account of the key's requests that name none, or 0 if there is none. g may be nil.
func (g *Grant) DefaultAccount() ownership.Cliente {
	switch {
	case g == nil:
		return 0
	case !g.All && len(g.Clientes) == 1:
		return g.Clientes[0]
	}
	return g.Default
}

// Set is the content of a keys file.
type Set []*Grant

// Check returns the grant of a key, or nil if the key is unknown or expired. Its duration doesn't depend on whether and where the
// key is in the set.
func (s Set) Check(key []byte) *Grant {
	hash := sha256.Sum256(key)
	var found *Grant
	for _, g := range s {
		if subtle.ConstantTimeCompare(hash[:], g.hash[:]) == 1 {
			found = g
		}
	}
	if found == nil || found.expired() {
		return nil
	}
	if found.used != nil && !found.used.Load() {
		found.used.Store(true)
	}
	return found
}

func (g *Grant) expired() bool {
	until := g.ValidUntil()
	return !until.IsZero() && !time.Now().Before(until)
}

// Parse parses the text of a keys file.
func Parse(text string) (Set, error) {
	var s Set
	number := 0
	for line := range strings.Lines(text) {
		number++
		line = strings.TrimSpace(line)
		if line == "" || strings.HasPrefix(line, "#") {
			continue
		}
		g, err := parseLine(line)
		if err == nil && s.find(g.Name) >= 0 {
			err = ErrNameTaken
		}
		if err != nil {
			return nil, fmt.Errorf("%w: line %d: %w", ErrMalformed, number, err)
		}
		s = append(s, g)
	}
	return s, nil
}

func parseLine(line string) (*Grant, error) {
	fields := strings.Fields(line)
	if len(fields) < 3 || len(fields) > 5 {
		return nil, errors.New("expected NAME SHA256HEX CLIENTES [SCOPES [CHATS]]")
	}
	g := &Grant{Name: fields[0]}
	if !validName(g.Name) {
		return nil, ErrInvalidName
	}
	hash, err := hex.DecodeString(fields[1])
	if err != nil || len(hash) != len(g.hash) {
		return nil, errors.New("the second field is not a SHA-256 in hex")
	}
	copy(g.hash[:], hash)
	if g.All, g.Clientes, err = ParseClientes(fields[2]); err != nil {
		return nil, err
	}
	g.Scopes = defaultScopes(g.All)
	if len(fields) >= 4 {
		g.Scopes, err = ParseScopes(fields[3])
	}
	if len(fields) == 5 {
		g.Chats = sortedSet(strings.Split(fields[4], ","))
	}
	if err == nil {
		err = g.Validate()
	}
	return g, err
}

// Validate returns an error if the permissions of g are invalid.
func (g *Grant) Validate() error {
	switch {
	case g.Scopes == 0:
		return errors.New("a key needs at least one scope")
	case g.HasScope(Operator) && !g.All:
		return errors.New("the operator scope requires a key for all accounts")
	}
	return g.checkChats()
}

// ParseClientes parses "*", which means all accounts, or account numbers separated by commas.
func ParseClientes(text string) (all bool, clientes []ownership.Cliente, err error) {
	if text == "*" {
		return true, nil, nil
	}
	for field := range strings.SplitSeq(text, ",") {
		c, err := ownership.ParseCliente(field)
		if err != nil {
			return false, nil, err
		}
		clientes = append(clientes, c)
	}
	slices.Sort(clientes)
	return false, slices.Compact(clientes), nil
}

func validName(name string) bool {
	if name == "" || len(name) > 64 {
		return false
	}
	return strings.IndexFunc(name, func(r rune) bool {
		return !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '.' || r == '-' || r == '_')
	}) < 0
}

func (s Set) find(name string) int {
	return slices.IndexFunc(s, func(g *Grant) bool { return g.Name == name })
}

// String returns the set in the format of the file.
func (s Set) String() string {
	var b strings.Builder
	for _, g := range s {
		fmt.Fprintf(&b, "%s %s %s", g.Name, hex.EncodeToString(g.hash[:]), g.FormatClientes())
		switch {
		case g.Chats != nil:
			b.WriteString(" " + g.Scopes.String() + " " + g.FormatChats())
		case g.Scopes != defaultScopes(g.All):
			b.WriteString(" " + g.Scopes.String())
		}
		b.WriteString("\n")
	}
	return b.String()
}

// FormatClientes returns "*", or the account numbers separated by commas.
func (g *Grant) FormatClientes() string {
	if g.All {
		return "*"
	}
	names := make([]string, len(g.Clientes))
	for i, c := range g.Clientes {
		names[i] = c.String()
	}
	return strings.Join(names, ",")
}
