package keys

import (
	"fmt"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
)

// maxFormerSecrets limits a key's overlapping secrets, because every request is compared with all of them.
const maxFormerSecrets = 10

var errTooManySecrets = codes.InvalidRequest.New(
	fmt.Sprintf("the key has %d former secrets that still work; wait for one to end, or set overlap_seconds to 0", maxFormerSecrets))

// Rotate gives k a new secret, and returns it. All its former secrets end after overlap at the latest. The earlier ones aren't dropped,
// because a caller who repeats a rotation after a lost response still uses the first.
func Rotate(k *account.Key, now time.Time, overlap time.Duration) (secret string, err error) {
	g, err := FromStore(k)
	if err != nil {
		return "", err
	}

	ends := now.Add(overlap)
	replaced := account.FormerSecret{Hash: slices.Clone(g.hash[:]), Ends: ends}
	var kept []account.FormerSecret
	for _, former := range append(k.FormerSecrets, replaced) {
		if former.Ends.After(ends) {
			former.Ends = ends
		}
		if former.Ends.After(now) {
			kept = append(kept, former)
		}
	}
	if len(kept) > maxFormerSecrets {
		return "", errTooManySecrets
	}

	if secret, err = New(g); err != nil {
		return "", err
	}
	k.Grants = g.Line()
	k.FormerSecrets = kept
	return secret, nil
}

// withSecret returns the grant of a caller who presents a former secret of g's key.
func (g *Grant) withSecret(former account.FormerSecret) *Grant {
	other := *g
	copy(other.hash[:], former.Hash)
	other.SecretEnds = former.Ends
	return &other
}

// ValidUntil returns when the presented secret stops working, through a rotation or the key's expiry. Zero means never.
func (g *Grant) ValidUntil() time.Time {
	if g.SecretEnds.IsZero() || !g.Expires.IsZero() && g.Expires.Before(g.SecretEnds) {
		return g.Expires
	}
	return g.SecretEnds
}
