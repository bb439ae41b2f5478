package keys

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// References are stored, so their formats must not change.
const (
	filePrefix    = "file "
	clusterFormat = "cluster %s %d %d" // the name, and the times of creation and expiry in Unix microseconds
)

// Reference returns a text that identifies the key for File.IsRevoked, and that can't be used to recover or present the key. It returns ""
// for a nil grant. Changes and rotations keep it.
func (g *Grant) Reference() string {
	switch {
	case g == nil:
		return ""
	case g.clusterRef != "":
		return g.clusterRef
	}
	sum := sha256.Sum256(g.hash[:])
	return filePrefix + hex.EncodeToString(sum[:16])
}

// AdminReference returns the reference to the only key of a File that Admin has returned.
func (f *File) AdminReference() string { return (*f.set.Load())[0].Reference() }

// Tenant returns the name under which the key's requests for an account are counted in fair shares. It returns "" for a nil grant, and
// for a key that covers all accounts, which serves many tenants.
func (g *Grant) Tenant() string {
	if g == nil || g.All {
		return ""
	}
	return g.Name
}

// TenantOf returns Grant.Tenant of the key that Grant.Reference returned ref for, or "" if this node doesn't have that key in memory. f may
// be nil.
func (f *File) TenantOf(ref string) string { return f.grantOf(ref).Tenant() }

// NameOf is like TenantOf, but returns the key's name. The reference to a key of the cluster has the name, so any node knows it.
func (f *File) NameOf(ref string) (name string) {
	if g := f.grantOf(ref); g != nil {
		return g.Name
	}
	_, _ = fmt.Sscanf(ref, clusterFormat, &name, new(int64), new(int64)) // any other reference leaves name empty
	return name
}

// grantOf returns the key in memory that ref refers to, or nil.
func (f *File) grantOf(ref string) *Grant {
	if f == nil || ref == "" {
		return nil
	}
	grants := *f.shared.Load()
	if strings.HasPrefix(ref, filePrefix) {
		grants = *f.set.Load()
	}
	for _, g := range grants {
		if g.Reference() == ref {
			return g
		}
	}
	return nil
}

// ReferenceTo returns the reference to a key of the cluster. The creation time tells it apart from later keys with the same name.
func ReferenceTo(k *account.Key) string {
	var expires int64
	if !k.Expires.IsZero() {
		expires = k.Expires.UnixMicro()
	}
	return fmt.Sprintf(clusterFormat, k.Name, k.Created.UnixMicro(), expires)
}

// BridgeProblem returns why the key that has set up a Chatwoot bridge no longer lets it send, or "" if it does. f may be nil.
func (f *File) BridgeProblem(ctx context.Context, store Revocations, w *account.Webhook) (string, error) {
	const advice = "; save the bridge again with a valid key"
	bridge := &w.Chatwoot
	if !bridge.KeyExpires.IsZero() && !time.Now().Before(bridge.KeyExpires) {
		return "The API key that set up the bridge has expired" + advice, nil
	}
	if revoked, err := f.IsRevoked(ctx, store, bridge.APIKey, ownership.Cliente(w.Cliente), Send); err != nil || !revoked {
		return "", err
	}
	return "The API key that set up the bridge was revoked, or may no longer send for this account" + advice, nil
}

// IsRevoked reports whether the key that Grant.Reference returned ref for has lost a scope for an account, because it was revoked or
// narrowed. A key that has only expired is not revoked. A key from a keys file is judged by this node's file.
//
// f is nil on a node without a keys file, which judges only cluster keys.
func (f *File) IsRevoked(ctx context.Context, store Revocations, ref string, c ownership.Cliente, scope Scopes) (bool, error) {
	switch known := f.grantOf(ref); {
	case ref == "", known != nil && known.Permits(c, scope):
		return false, nil
	case strings.HasPrefix(ref, filePrefix):
		return f != nil, nil
	}

	// Only the store can deny, because another node may have just created or widened the key.
	var k account.Key
	var created, expires int64
	if _, err := fmt.Sscanf(ref, clusterFormat, &k.Name, &created, &expires); err != nil {
		return false, fmt.Errorf("malformed reference to an API key: %w", err)
	}
	if k.Created = time.UnixMicro(created); expires != 0 {
		k.Expires = time.UnixMicro(expires)
	}

	grants, revoked, err := store.KeyGrants(ctx, k)
	if err != nil || grants == "" {
		return revoked, err
	}
	g, err := parseLine(grants)
	return err == nil && !g.Permits(c, scope), err
}
