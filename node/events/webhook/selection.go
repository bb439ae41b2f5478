package webhook

import (
	"slices"
	"strconv"
	"strings"

	"github.com/oklog/ulid/v2"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// maxNamedSelections is how many selections a notification may name.
const maxNamedSelections = 200

// selection names what must be read from the store: one webhook of an account, or all of them if id is empty.
type selection struct {
	cliente ownership.Cliente
	id      string
}

func selectionOf(w *account.Webhook) selection { return selection{ownership.Cliente(w.Cliente), w.ID} }

// selectionSet is a set of selections.
type selectionSet map[selection]struct{}

// covers reports whether the set names a webhook or its whole account.
func (s selectionSet) covers(t selection) bool {
	_, named := s[t]
	_, whole := s[selection{cliente: t.cliente}]
	return named || whole
}

// newVersion returns the version that notifies nodes of changes: a unique ID followed by the selections, as in "01MAS2QN 51/wh_1 52/". A
// version without selections applies to all webhooks.
func newVersion(selections []selection) string {
	words := []string{ulid.Make().String()}
	if len(selections) <= maxNamedSelections {
		for _, t := range selections {
			words = append(words, t.cliente.String()+"/"+t.id)
		}
	}
	return strings.Join(words, " ")
}

// changedSince returns the selections of the versions after seen. complete is false if any webhook may have changed, because versions
// were missed or one has no selections.
func changedSince(versions []string, seen string) (selections []selection, complete bool) {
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
			selections = append(selections, selection{ownership.Cliente(c), id})
		}
	}
	return selections, true
}
