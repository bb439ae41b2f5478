package phone

import (
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
)

// Real phones display malformed messages as best they can and rarely report errors. The emulator reports them in
// Content.Problem.

// editWindow is how long a message can be edited. Phones silently drop later edits.
const editWindow = 15 * time.Minute

// revokeWindow is how long a message can be deleted for everyone. Phones ignore later deletions.
const revokeWindow = 60 * time.Hour

// Poll limits.
const (
	minOptions    = 2
	maxOptions    = 12
	maxPollName   = 255 // characters
	maxOptionText = 100
	secretSize    = 32 // bytes
)

// problems is a list of defects.
type problems []string

// addIf adds a defect if wrong is true.
func (p *problems) addIf(wrong bool, format string, args ...any) {
	if wrong {
		*p = append(*p, fmt.Sprintf(format, args...))
	}
}

// addProblem appends problems to c.Problem.
func (c *Content) addProblem(problems ...string) {
	if c.Problem != "" {
		problems = append([]string{c.Problem}, problems...)
	}
	c.Problem = strings.Join(problems, "; ")
}

// validate records the defects that a user would notice in a message, apart from its file.
func (c *Content) validate(n *node, m *waE2E.Message, inGroup bool) {
	outer := m
	m = unwrap(m)
	_, inner := body(m)
	if withContext, ok := inner.(interface{ GetContextInfo() *waE2E.ContextInfo }); ok {
		for _, jid := range withContext.GetContextInfo().GetMentionedJID() {
			person, err := types.ParseJID(jid)
			if err != nil || !strings.Contains(c.Text+c.Caption, "@"+person.User) {
				c.addProblem(fmt.Sprintf("%s is mentioned, and the text has no @%s", jid, person.User))
			} else if inGroup && person.Server != types.HiddenUserServer {
				c.addProblem(fmt.Sprintf("%s is mentioned by number in a group of LIDs, and is not told", jid))
			}
		}
	}
	if _, ok := inner.(attachment); !ok {
		if withThumbnail, ok := inner.(interface{ GetJPEGThumbnail() []byte }); ok {
			c.addProblem(thumbnailProblems(withThumbnail.GetJPEGThumbnail())...)
		}
	}
	for _, contact := range c.Contacts {
		if !waIDPattern.MatchString(contact.VCard) {
			c.addProblem("a vCard without waid: it offers to invite, and not to write")
		}
	}
	if c.Poll != nil {
		c.validatePoll(messageSecret(outer))
	}
	if c.ViewOnce {
		c.validateViewOnce(n)
	}
	if c.ForwardingScore > 0 && !c.Forwarded {
		c.addProblem("a forwardingScore without isForwarded")
	}
	c.addProblem(linkPreviewProblems(m.GetExtendedTextMessage())...)
}

func (c *Content) validatePoll(key []byte) {
	if len(key) != secretSize {
		c.addProblem(fmt.Sprintf("a poll with a messageSecret of %d bytes: want %d, or nobody can vote", len(key), secretSize))
	}
	if n := utf8.RuneCountInString(c.Poll.Name); n == 0 || n > maxPollName {
		c.addProblem(fmt.Sprintf("a poll with a name of %d characters: want 1 to %d", n, maxPollName))
	}
	if n := len(c.Poll.Options); n < minOptions || n > maxOptions {
		c.addProblem(fmt.Sprintf("a poll of %d options: want %d to %d", n, minOptions, maxOptions))
	}
	for _, option := range c.Poll.Options {
		if n := utf8.RuneCountInString(option); n == 0 || n > maxOptionText {
			c.addProblem(fmt.Sprintf("a poll with an option of %d characters: want 1 to %d", n, maxOptionText))
		}
	}
	if sorted := slices.Sorted(slices.Values(c.Poll.Options)); len(slices.Compact(sorted)) < len(c.Poll.Options) {
		c.addProblem("a poll with equal options")
	}
}

// tooLate reports whether an edit or deletion arrived after its time window. The caller holds p.mu.
func (p *Phone) tooLate(c *change) (window time.Duration, late bool) {
	window, limited := map[string]time.Duration{typeEdit: editWindow, typeRevoke: revokeWindow}[c.kind]
	original := p.seen[c.target]
	return window, limited && original != nil && p.server.Now().Sub(original.At) > window
}
