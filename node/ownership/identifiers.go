package ownership

import (
	"fmt"
	"strconv"
	"strings"
)

// Token is the fencing token of one ownership. A later owner of the same account always has a higher token. The zero
// Token is lower than any real one.
type Token struct {
	// Generation starts at 1 and is raised when etcd was lost or restored, so that tokens keep growing even if
	// revisions restart.
	Generation int64
	// Revision is the etcd create revision of the ownership key.
	Revision int64
}

// Less reports whether t is older than o.
func (t Token) Less(o Token) bool {
	if t.Generation != o.Generation {
		return t.Generation < o.Generation
	}
	return t.Revision < o.Revision
}

// String returns "generation.revision", the form used in X-Session-Epoch and in logs.
func (t Token) String() string {
	b := append(strconv.AppendInt(nil, t.Generation, 10), '.')
	return string(strconv.AppendInt(b, t.Revision, 10))
}

// ParseToken parses the format of Token.String.
func ParseToken(text string) (t Token, err error) {
	generation, revision, _ := strings.Cut(text, ".")
	if t.Generation, err = strconv.ParseInt(generation, 10, 64); err == nil {
		t.Revision, err = strconv.ParseInt(revision, 10, 64)
	}
	return t, err
}

// Process identifies one run of a node. A restarted node keeps its name and gets a new Incarnation, which distinguishes
// its keys and fences from those of earlier runs.
type Process struct {
	Node        string `json:"Node"`        // stable across restarts
	Incarnation string `json:"Incarnation"` // a ULID, generated at startup
}

// Cliente is the ID of a WhatsApp account. Valid values are 1 to MaxCliente.
type Cliente int64

// MaxCliente is 2^53-1, the largest integer that JavaScript represents exactly (Number.MAX_SAFE_INTEGER).
const MaxCliente Cliente = 1<<53 - 1

// ParseCliente parses an account ID as it appears in X-Cliente-Id: decimal digits only, from 1 to MaxCliente. Leading
// zeros are accepted. "+5", " 5", "1e3", "51abc" and "0" return ErrInvalidCliente.
func ParseCliente(s string) (Cliente, error) {
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return 0, invalid(s)
		}
	}
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil || n < 1 || Cliente(n) > MaxCliente {
		return 0, invalid(s)
	}
	return Cliente(n), nil
}

// invalid clones s so that s doesn't escape, which keeps ParseCliente free of allocations for valid input.
func invalid(s string) error {
	return fmt.Errorf("account %q: %w", strings.Clone(s), ErrInvalidCliente)
}

// String returns the ID in decimal.
func (c Cliente) String() string { return strconv.FormatInt(int64(c), 10) }
