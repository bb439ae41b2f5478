package webhook

import (
	"slices"
	"strconv"
	"strings"

	"github.com/oklog/ulid/v2"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// maxNamedTargets is how many targets a notification may name.
const maxNamedTargets = 200

// target names what must be read from the store: one webhook of an account, or all of them if id is empty.
type target struct {
	cliente ownership.Cliente
	id      string
}

func targetOf(w *account.Webhook) target { return target{ownership.Cliente(w.Cliente), w.ID} }

// targetSet is a set of targets.
type targetSet map[target]struct{}

// covers reports whether the set names a webhook or its whole account.
func (s targetSet) covers(t target) bool {
	_, named := s[t]
	_, whole := s[target{cliente: t.cliente}]
	return named || whole
}

// newVersion returns the version that notifies nodes of changes: a unique ID followed by the targets, as in "01MAS2QN 51/wh_1 52/". A
// version without targets applies to all webhooks.
func newVersion(targets []target) string {
	words := []string{ulid.Make().String()}
	if len(targets) <= maxNamedTargets {
		for _, t := range targets {
			words = append(words, t.cliente.String()+"/"+t.id)
		}
	}
	return strings.Join(words, " ")
}

// changedSince returns the targets of the versions after seen. complete is false if any webhook may have changed, because versions
// were missed or one has no targets.
func changedSince(versions []string, seen string) (targets []target, complete bool) {
	last := slices.Index(versions, seen)
	if last < 0 {
		return nil, len(versions) == 0
	}
	for _, version := range versions[last+1:] {
		_, named, _ := strings.Cut(version, " ")
		for word := range strings.SplitSeq(named, " ") {
			number, id, _ := strings.Cut(word, "/")
			c, err := strconv.ParseInt(number, 10, 64)
			if err != nil {
				return nil, false
			}
			targets = append(targets, target{ownership.Cliente(c), id})
		}
	}
	return targets, true
}
