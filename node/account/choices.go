package account

import (
	"fmt"
	"strings"
	"time"
)

// Choices are the numbered options that the text of a message offers, in order.
type Choices struct {
	Kind    string   `json:"kind"` // ButtonChoices or ListChoices
	Options []Option `json:"options"`
	Native  bool     `json:"native,omitempty"` // show the options as reply buttons, too

	// Offset is the number of options in earlier messages that share this numbering, and Follows is the ID of the last of those messages.
	// The session sets both after the request has been hashed.
	Offset  int    `json:"offset,omitempty"`
	Follows string `json:"follows,omitempty"`
	// Numbers has the numbers that the text shows for the options, unless they count up from 1. The session sets it, too.
	Numbers []int `json:"numbers,omitempty"`
	// SharedSince is when the request arrived, if the session may renumber the Lines in its text. Otherwise it is zero.
	SharedSince time.Time `json:"-"`
}

// The kinds of choices. A kind records how other services would display the options, and has no effect here.
const (
	ButtonChoices = "buttons"
	ListChoices   = "list"
)

// Option is one option of a Choices.
type Option struct {
	ID          string `json:"id"`
	Title       string `json:"title"`
	Description string `json:"description"` // optional
}

// Choice is the option that a recipient picked.
type Choice struct {
	Kind string `json:"kind"`
	Option
	MessageID string `json:"message_id"` // the message that offered the options
}

// MaxNativeButtons is the maximum number of reply buttons in a message.
const MaxNativeButtons = 3

// MaxTitle is the maximum length of an option's ID and title, in characters.
const MaxTitle = 256

// Line formats the option as a numbered line of a message.
func (o Option) Line(number int) string {
	if o.Description != "" {
		return fmt.Sprintf("%d. %s: %s", number, o.Title, o.Description)
	}
	return fmt.Sprintf("%d. %s", number, o.Title)
}

// Lines returns all options, numbered, one per line.
func (c *Choices) Lines() string {
	lines := make([]string, len(c.Options))
	for i, o := range c.Options {
		lines[i] = o.Line(c.Offset + i + 1)
	}
	return strings.Join(lines, "\n")
}

// QuestionTTL is how long a question accepts an answer that doesn't quote it.
const QuestionTTL = 7 * 24 * time.Hour

// Question identifies the account's last message in a chat, if that message offers choices.
type Question struct {
	MessageID string // empty if the last message offers none
	AskedAt   time.Time
}

// Number returns the number with which the recipient picks the option at an index.
func (c *Choices) Number(i int) int {
	if i < len(c.Numbers) {
		return c.Numbers[i]
	}
	return c.Offset + i + 1
}
