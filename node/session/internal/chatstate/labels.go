package chatstate

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"golang.org/x/text/unicode/norm"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/session/internal/appsync"
	"session-manager/node/session/internal/keyed"
)

// label is an entry of the index label_edit. A deleted label keeps its entry.
type label struct {
	id     string
	action *waSyncAction.LabelEditAction
}

// isBuiltIn reports whether the entry is one of the app's own filters, such as Unread or Groups, which aren't labels to the user.
func (l label) isBuiltIn() bool {
	switch l.action.GetType() {
	case waSyncAction.LabelEditAction_NONE, waSyncAction.LabelEditAction_PREDEFINED, waSyncAction.LabelEditAction_CUSTOM:
		return l.action.GetIsImmutable()
	}
	return true
}

func (l label) isVisible() bool { return l.action != nil && !l.action.GetDeleted() && !l.isBuiltIn() }

func (l label) public() account.Label {
	return account.Label{ID: l.id, Name: l.action.GetName(), Color: int(l.action.GetColor())}
}

// mutations returns the mutation that stores the label. BuildLabelEdit alone would drop its type and order.
func (l label) mutations() []appstate.MutationInfo {
	mutations := appstate.BuildLabelEdit(l.id, "", 0, false).Mutations
	mutations[0].Value.LabelEditAction = l.action
	return mutations
}

// labels are all entries of the index label_edit, in the phone's order.
type labels []label

func (s *Service) readLabels(ctx context.Context) (all labels, err error) {
	entries, err := s.Sync.Read(ctx, appstate.WAPatchRegular, appstate.IndexLabelEdit)
	for _, e := range entries {
		if len(e.Index) > 1 {
			all = append(all, label{e.Index[1], proto.CloneOf(e.Value.GetLabelEditAction())}) // callers change the action
		}
	}
	slices.SortFunc(all, func(a, b label) int {
		return cmp.Or(cmp.Compare(a.action.GetOrderIndex(), b.action.GetOrderIndex()), cmp.Compare(len(a.id), len(b.id)), cmp.Compare(a.id, b.id))
	})
	return all, err
}

// get returns the entry with an ID. Its action is nil if there is none.
func (all labels) get(id string) label {
	if i := slices.IndexFunc(all, func(l label) bool { return l.id == id }); i >= 0 {
		return all[i]
	}
	return label{id: id}
}

// visible returns the labels that the user sees.
func (all labels) visible() (list []account.Label) {
	for _, l := range all {
		if l.isVisible() {
			list = append(list, l.public())
		}
	}
	return list
}

// checkName returns ErrLabelExists if a label other than id has this name.
func (all labels) checkName(id, name string) error {
	if slices.ContainsFunc(all.visible(), func(l account.Label) bool { return l.ID != id && sameName(l.Name, name) }) {
		return account.ErrLabelExists
	}
	return nil
}

// sameName reports whether two names differ at most in case, in the spaces around them, and in how their accents are encoded.
func sameName(a, b string) bool {
	return strings.EqualFold(norm.NFC.String(strings.TrimSpace(a)), norm.NFC.String(strings.TrimSpace(b)))
}

// next returns a new label that follows all others. It doesn't reuse the ID of a deleted label, whose chats would get the new one.
func (all labels) next(name string, color *int) label {
	var lastID int64
	var lastOrder int32
	for _, l := range all {
		if id, err := strconv.ParseInt(l.id, 10, 32); err == nil { // other clients may use any text
			lastID = max(lastID, id)
		}
		lastOrder = max(lastOrder, l.action.GetOrderIndex())
	}
	if color == nil {
		color = new(0)
		for list := all.visible(); slices.ContainsFunc(list, func(l account.Label) bool { return l.Color == *color }); {
			*color++ // there are as many colors as labels
		}
	}
	return label{strconv.FormatInt(lastID+1, 10), &waSyncAction.LabelEditAction{
		Name: &name, Color: new(int32(*color)), Deleted: new(false), OrderIndex: new(lastOrder + 1), IsActive: new(true),
		Type: waSyncAction.LabelEditAction_CUSTOM.Enum(),
	}}
}

// findLabel returns all entries and the visible label with an ID, or ErrLabelUnknown.
func (s *Service) findLabel(ctx context.Context, id string) (labels, label, error) {
	all, err := s.readLabels(ctx)
	if err == nil && !all.get(id).isVisible() {
		err = account.ErrLabelUnknown
	}
	return all, all.get(id), err
}

// Labels returns the account's labels, in the phone's order.
func (s *Service) Labels(ctx context.Context) ([]account.Label, error) {
	all, err := s.readLabels(ctx)
	return all.visible(), err
}

// CreateLabel creates a label. Its ID is stored with the request before the patch is sent, so that a retry finds the label.
func (s *Service) CreateLabel(ctx context.Context, c *account.CreateLabel) error {
	return s.Keyed.Run(ctx, c.Key, c.BodyHash, func(request *keyed.Request) error {
		return s.write(ctx, appstate.WAPatchRegular, func(ctx context.Context) ([]appstate.MutationInfo, error) {
			all, err := s.readLabels(ctx)
			if err != nil {
				return nil, err
			}
			// If the earlier attempt failed, another label may have taken its ID since.
			earlier := all.get(request.MessageID)
			if c.Replayed = request.Duplicate && earlier.action != nil && (request.Acked || earlier.action.GetName() == c.Name); c.Replayed {
				c.Label = earlier.public()
				return nil, nil
			}
			if err := all.checkName("", c.Name); err != nil {
				return nil, err
			}
			if len(all.visible()) >= account.MaxLabels {
				return nil, account.ErrLabelLimit
			}
			created := all.next(c.Name, c.Color)
			c.Label = created.public()
			if err := request.Put(ctx); err != nil {
				return nil, err
			}
			return created.mutations(), request.PutResult(ctx, created.id) // each rebuilt patch may have another ID
		})
	})
}

// ChangeLabel renames or recolors a label.
func (s *Service) ChangeLabel(ctx context.Context, c *account.ChangeLabel) error {
	return s.write(ctx, appstate.WAPatchRegular, func(ctx context.Context) ([]appstate.MutationInfo, error) {
		all, l, err := s.findLabel(ctx, c.ID)
		if err != nil {
			return nil, err
		}
		before := l.public()
		if c.Name != nil && *c.Name != before.Name {
			l.action.Name, err = c.Name, all.checkName(l.id, *c.Name)
		}
		if c.Color != nil {
			l.action.Color = new(int32(*c.Color))
		}
		if c.Label = l.public(); err != nil || c.Label == before {
			return nil, err
		}
		return l.mutations(), nil
	})
}

// DeleteLabel deletes a label. Each device removes it from its chats.
func (s *Service) DeleteLabel(ctx context.Context, id string) error {
	return s.write(ctx, appstate.WAPatchRegular, func(ctx context.Context) ([]appstate.MutationInfo, error) {
		_, l, err := s.findLabel(ctx, id)
		switch {
		case l.action.GetDeleted():
			return nil, nil
		case err != nil:
			return nil, err
		}
		l.action.Deleted = new(true)
		return l.mutations(), nil
	})
}

// LabeledChats returns the chats that have a label, ordered by JID.
func (s *Service) LabeledChats(ctx context.Context, id string) (chats []account.ChatID, err error) {
	if _, _, err := s.findLabel(ctx, id); err != nil {
		return nil, err
	}
	entries, err := s.Sync.Read(ctx, appstate.WAPatchRegular, appstate.IndexLabelAssociationChat, id)
	if err != nil {
		return nil, err
	}
	byChat, err := s.groupByChat(ctx, entries, 2)
	for c, history := range byChat {
		if isLabeled(newest(history)) {
			chats = append(chats, c)
		}
	}
	slices.SortFunc(chats, func(a, b account.ChatID) int { return cmp.Compare(a.JID, b.JID) })
	return chats, err
}

// LabelChat attaches a label to a chat, or detaches it.
func (s *Service) LabelChat(ctx context.Context, command *account.LabelChat) error {
	c, err := s.resolveChat(ctx, command.Chat)
	if err != nil {
		return err
	}
	return s.write(ctx, appstate.WAPatchRegular, func(ctx context.Context) ([]appstate.MutationInfo, error) {
		if _, _, err := s.findLabel(ctx, command.ID); err != nil {
			return nil, err
		}
		entries, err := s.associations(ctx, c, command.ID)
		return update(appstate.BuildLabelChat(c.jid, command.ID, command.Labeled).Mutations[0], entries, isLabeled), err
	})
}

// labelsOf returns the labels of a chat, in the phone's order.
func (s *Service) labelsOf(ctx context.Context, c chat) (attached []account.Label, err error) {
	all, err := s.Labels(ctx)
	for _, l := range all {
		entries, err := s.associations(ctx, c, l.ID)
		if err != nil {
			return nil, err
		}
		if isLabeled(newest(entries)) {
			attached = append(attached, l)
		}
	}
	return attached, err
}

// associations returns the entries that attach a label to a chat, or detach it.
func (s *Service) associations(ctx context.Context, c chat, id string) (all []appsync.Entry, err error) {
	for _, address := range c.addresses {
		entries, err := s.Sync.Read(ctx, appstate.WAPatchRegular, appstate.IndexLabelAssociationChat, id, address)
		if err != nil {
			return nil, err
		}
		all = append(all, entries...)
	}
	return all, nil
}
