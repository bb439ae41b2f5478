package send

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/resolve"
)

// mentionTag matches a mention in a text, such as @5491100000001.
var mentionTag = regexp.MustCompile(`@\+?\d+`)

// mentioned is a person whom a message mentions.
type mentioned struct {
	address types.JID // as the chat addresses the person; no other address triggers a notification
	aliases []string  // the digits by which a text may name the person, starting with those that the caller wrote
}

// mention adds the mentions of m to info, and returns the text of m with each person written as the chat addresses
// them.
func (b *builder) mention(
	ctx context.Context, client *whatsmeow.Client, chat types.JID, m *account.Message, info *waE2E.ContextInfo,
) (string, error) {
	people, err := b.resolveMentions(ctx, client, chat, m.Mentions)
	if err != nil {
		return "", err
	}
	return applyMentions(m.Text, people, slices.Contains(m.Mentions, account.MentionAll), info), nil
}

// mentionInEdit returns the context and the text of an edit, which replaces the mentions of its message. If the request
// lists no mentions, the edit keeps the previous ones that the new text still names. The context is nil if there are
// none.
func (b *builder) mentionInEdit(
	ctx context.Context, client *whatsmeow.Client, chat types.JID, m *account.Message, previous []string,
) (*waE2E.ContextInfo, string, error) {
	names := m.Mentions
	if names == nil {
		names = slices.DeleteFunc(slices.Clone(previous), func(name string) bool { // the account's phone can also mention bots
			_, err := addr.ParsePerson(name)
			return err != nil && name != account.MentionAll
		})
	}
	people, err := b.resolveMentions(ctx, client, chat, names)
	if err != nil {
		return nil, "", err
	}
	if m.Mentions == nil {
		named := make(map[string]bool)
		for _, found := range mentionTag.FindAllString(m.Text, -1) {
			named[strings.TrimLeft(found, "@+")] = true
		}
		people = slices.DeleteFunc(people, func(p mentioned) bool {
			return !slices.ContainsFunc(p.aliases, func(alias string) bool { return named[alias] })
		})
	}
	everyone := slices.Contains(names, account.MentionAll)
	if len(people) == 0 && !everyone {
		return nil, m.Text, nil
	}
	info := new(waE2E.ContextInfo)
	return info, applyMentions(m.Text, people, everyone, info), nil
}

// resolveMentions resolves phone numbers and JIDs through the account's own data, without a lookup. It skips account.MentionAll.
func (b *builder) resolveMentions(ctx context.Context, client *whatsmeow.Client, chat types.JID, names []string) ([]mentioned, error) {
	var written []types.JID
	for _, name := range names {
		if name == account.MentionAll {
			continue
		}
		person, err := addr.ParseRecipient(name)
		if err != nil || person.Server == types.GroupServer {
			return nil, fmt.Errorf("%w: mentions: %q is not a phone number or a person's JID", account.ErrInvalidMessage, name)
		}
		written = append(written, person)
	}
	if len(written) == 0 {
		return nil, nil
	}
	forms, err := b.recipients.KnownForms(ctx, client, chat, written)
	if err != nil {
		return nil, err
	}
	known := slices.Clone(written)
	var lids, pns []types.JID
	for i, person := range written {
		if form, ok := forms[person]; ok {
			known[i], pns = form, append(pns, form)
		} else if person.Server == types.HiddenUserServer {
			lids = append(lids, person)
		}
	}
	people, err := addr.ManyPeople(ctx, client, lids, pns)
	if err != nil {
		return nil, err
	}
	mentions, byNumber := make([]mentioned, len(written)), resolve.UsesPhoneNumbers(client, chat)
	for i, person := range known {
		p := mentioned{address: addr.Convert(people, person, byNumber), aliases: []string{written[i].User}}
		for _, alias := range append(addr.Forms(addr.Convert(people, person, true)), addr.Convert(people, person, false)) {
			p.aliases = append(p.aliases, alias.User)
		}
		mentions[i] = p
	}
	return mentions, nil
}

// applyMentions lists people in info, each once, and returns the text with every alias replaced by the person's
// address.
func applyMentions(text string, people []mentioned, everyone bool, info *waE2E.ContextInfo) string {
	if everyone {
		info.NonJIDMentions = proto.Uint32(1)
	}
	addresses := make(map[string]string) // by alias
	listed := make(map[types.JID]bool, len(people))
	for _, p := range people {
		if !listed[p.address] {
			listed[p.address], info.MentionedJID = true, append(info.MentionedJID, p.address.String())
		}
		for i, alias := range p.aliases {
			if i == 0 || addresses[alias] == "" { // the other form of one person's number may be another person's
				addresses[alias] = p.address.User
			}
		}
	}
	return mentionTag.ReplaceAllStringFunc(text, func(found string) string {
		if address, ok := addresses[strings.TrimLeft(found, "@+")]; ok {
			return "@" + address
		}
		return found
	})
}
