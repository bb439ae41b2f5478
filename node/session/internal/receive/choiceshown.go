package receive

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"go.mau.fi/util/ptr"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/payload"
	"session-manager/node/session/internal/send"
)

// setChoice sets p.Choice to a choice, which may be nil, provided that phones still show its option.
func (rc *Receiver) setChoice(ctx context.Context, p *payload.Message, choice *account.Choice) error {
	p.Choice = nil
	if choice == nil {
		return nil
	}

	events, err := rc.store.EventsWithID(ctx, choice.MessageID)
	if err != nil || len(events) == 0 {
		return err
	}
	menu := message.Parse(events[0])
	state, err := rc.readState(ctx, menu, p)
	if err != nil || menu.Choices == nil || menu.IsRejected() || state.UnreadableEdit {
		return err
	}

	// A change from a gap has no time. An answer suggests that the menu wasn't deleted yet, and an opt-out counts in case of doubt.
	mayBeLater := func(change *message.Stored) bool { return change != nil && change.Missed && p.Missed }
	if state.IsDeleted() && !mayBeLater(state.Deletions[0]) {
		return nil
	}
	if mayBeLater(state.Edit) && rc.conn.Settings().Rules.OptOutKeywords.Match(choice.Title) {
		state.Content = menu.Content
	}

	number := menu.Choices.Number(slices.Index(menu.Choices.Options, choice.Option))
	byTitle := sameTitle(simplify(*p.Text), choice.Title)
	if keepsOption(wordsOf(&menu.Content), wordsOf(&state.Content), number, byTitle) {
		p.Choice = choice
	}
	return nil
}

// readState returns the state of the stored message m, to which p responds.
func (rc *Receiver) readState(ctx context.Context, m *message.Stored, p *payload.Message) (message.State, error) {
	changes, err := send.ReadChanges(ctx, rc.store, m)
	if err != nil && !errors.Is(err, account.ErrIndexing) { // waiting for the index would hold up all later messages
		return message.State{}, err
	}

	if !m.Group && !p.FromMe && m.Addresses().Is(p.Addresses()) { // a change may have only the person's other address
		m.Complete(p.Author())
	}
	return message.Fold(m, changes), nil
}

// keepsOption reports whether a menu's current text still has the option that its original text had under a number. An option that is
// chosen by its title may have moved. One that has moved isn't chosen by its new number, because the person may have read the old text.
func keepsOption(original, current string, number int, byTitle bool) bool {
	if original == current {
		return true
	}

	before := send.MenuLabels(original)
	after := send.MenuLabels(current)
	label := before[number]

	count := func(labels map[int]string) (n int) { // options may share a label, such as 10:00 on two days
		for _, other := range labels {
			if other == label {
				n++
			}
		}
		return n
	}
	return label != "" && count(before) == count(after) && (byTitle || after[number] == label)
}

func wordsOf(c *payload.Content) string { return ptr.Val(cmp.Or(c.Text, c.Caption)) }
