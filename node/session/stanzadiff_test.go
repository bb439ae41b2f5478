package session

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"unicode/utf8"

	waBinary "go.mau.fi/whatsmeow/binary"
)

// stanzaTap records the stanzas that the emulator receives.
type stanzaTap struct {
	mu   sync.Mutex // guards seen
	seen []waBinary.Node
}

func (tap *stanzaTap) add(n waBinary.Node) {
	tap.mu.Lock()
	defer tap.mu.Unlock()
	tap.seen = append(tap.seen, n)
}

// capture calls send, and returns the last stanza of the given kind that arrives.
func (tap *stanzaTap) capture(fx *fixture, kind string, send func()) (found waBinary.Node) {
	fx.t.Helper()
	tap.mu.Lock()
	tap.seen = nil
	tap.mu.Unlock()
	send()
	fx.eventually("a stanza of the kind "+kind, func() bool {
		tap.mu.Lock()
		defer tap.mu.Unlock()
		for _, n := range tap.seen {
			if kindOfStanza(n) == kind {
				found = n
			}
		}
		return found.Tag != ""
	})
	return found
}

// kindOfStanza returns the namespace and type of a query, such as "w:g2 set", and the tag of any other stanza, followed by
// "to" if it has a recipient.
func kindOfStanza(n waBinary.Node) string {
	if n.Tag == "iq" {
		return fmt.Sprint(n.Attrs["xmlns"], " ", n.Attrs["type"])
	}
	if n.Attrs["to"] != nil {
		return n.Tag + " to"
	}
	return n.Tag
}

var (
	requestIDPattern = regexp.MustCompile(`^\d+\.\d+-\d+$`)
	messageIDPattern = regexp.MustCompile(`^3EB0[0-9A-F]+$`)
)

// linesOf describes a stanza in document order, with a line for each element, attribute and text. Generated IDs become placeholders.
func linesOf(parent string, n waBinary.Node) []string {
	path := strings.TrimPrefix(parent+"/"+n.Tag, "/")
	lines := []string{path}
	for _, name := range slices.Sorted(maps.Keys(n.Attrs)) {
		value := requestIDPattern.ReplaceAllString(fmt.Sprint(n.Attrs[name]), "REQUEST_ID")
		if n.Tag == "unified_session" && name == "id" {
			value = "TIME"
		}
		lines = append(lines, path+" "+name+"="+messageIDPattern.ReplaceAllString(value, "MESSAGE_ID"))
	}
	switch content := n.Content.(type) {
	case string:
		lines = append(lines, path+": "+content)
	case []byte:
		lines = append(lines, path+": "+fingerprint(content))
	}
	for _, child := range n.GetChildren() {
		lines = append(lines, linesOf(path, child)...)
	}
	return lines
}

// fingerprint returns text unchanged, and the hash of binary data.
func fingerprint(content []byte) string {
	if utf8.Valid(content) {
		return string(content)
	}
	return fmt.Sprintf("%x", sha256.Sum256(content))
}

// splitLines returns the lines of a that b also has, and the rest.
func splitLines(a, b []string) (shared, rest []string) {
	b = slices.Clone(b)
	for _, line := range a {
		if at := slices.Index(b, line); at >= 0 {
			shared, b = append(shared, line), slices.Delete(b, at, at+1)
		} else {
			rest = append(rest, line)
		}
	}
	return shared, rest
}

// difference justifies lines that only our stanza has ("+ ...") or only whatsmeow's ("- ...").
type difference struct {
	why   string
	lines []string
}

// compareStanzas fails unless two stanzas differ in exactly the allowed lines, and have all others in the same order.
func compareStanzas(t *testing.T, ours, theirs waBinary.Node, allowed []difference) {
	t.Helper()
	ourLines, theirLines := linesOf("", ours), linesOf("", theirs)
	ourShared, added := splitLines(ourLines, theirLines)
	theirShared, missing := splitLines(theirLines, ourLines)
	if !slices.Equal(ourShared, theirShared) {
		t.Errorf("the order differs:\nours:      %q\nwhatsmeow: %q", ourShared, theirShared)
	}
	var found, listed []string
	for _, line := range added {
		found = append(found, "+ "+line)
	}
	for _, line := range missing {
		found = append(found, "- "+line)
	}
	for _, d := range allowed {
		listed = append(listed, d.lines...)
		if _, gone := splitLines(d.lines, found); len(gone) > 0 {
			t.Errorf("the stanzas no longer differ in %q, which was allowed because: %s", gone, d.why)
		}
	}
	if _, unjustified := splitLines(found, listed); len(unjustified) > 0 {
		t.Errorf("send what whatsmeow sends, or justify these differences in the table:\n%s", strings.Join(unjustified, "\n"))
	}
}
