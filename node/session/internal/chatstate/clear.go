package chatstate

import (
	"context"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waSyncAction"

	"session-manager/node/account"
	"session-manager/node/session/internal/keyed"
)

// Clear clears or deletes a chat. The end of the message range is stored with the request, so that a retry doesn't delete messages that
// have arrived since the first attempt.
func (s *Service) Clear(ctx context.Context, command *account.ClearChat) error {
	return s.Keyed.Run(ctx, command.Key, command.BodyHash, func(request *keyed.Request) error {
		if command.Replayed = request.Acked; request.Acked {
			return nil
		}
		c, err := s.resolveChat(ctx, command.Chat)
		if err != nil {
			return err
		}

		var covered *waSyncAction.SyncActionMessageRange
		err = s.write(ctx, appstate.WAPatchRegularHigh, func(ctx context.Context) (mutations []appstate.MutationInfo, err error) {
			mutations, covered, err = s.buildClear(ctx, c, command, request)
			return mutations, err
		})
		if err != nil {
			return err
		}
		return afterChange(s.Dismiss(ctx, c.addresses, covered, time.Now()))
	})
}

// buildClear returns the mutation, unless an earlier attempt has written it, and the range that it covers.
func (s *Service) buildClear(
	ctx context.Context, c chat, command *account.ClearChat, request *keyed.Request,
) ([]appstate.MutationInfo, *waSyncAction.SyncActionMessageRange, error) {
	messages, err := s.latestMessages(ctx, c)
	if err != nil {
		return nil, nil, err
	}
	entries, err := s.Sync.Read(ctx, appstate.WAPatchRegularHigh, clearMutation(c, command, nil).Index...)
	if err != nil {
		return nil, nil, err
	}
	current := newest(entries)

	first, ok := parseClearAttempt(request.MessageID)
	if !ok {
		first = clearAttempt{cut: cutoffOf(messages), previous: current.GetTimestamp()}
		request.MessageID = first.String()
	}

	covered := first.cut.messageRange(c, messages)
	if request.Duplicate && current.GetTimestamp() != first.previous && covers(clearedRange(current), covered) {
		return nil, covered, nil
	}
	return []appstate.MutationInfo{clearMutation(c, command, covered)}, covered, request.Put(ctx)
}

// clearAttempt is what the first attempt stores with the request.
type clearAttempt struct {
	cut cutoff
	// previous is the timestamp of the entry that the request replaces, or 0. That entry may cover the same messages, so a retry must not
	// take it for its own.
	previous int64
}

// clearAttemptFormat is the stored form of a clearAttempt. Requests of releases before 1.0 lack the last number.
const clearAttemptFormat = "range:%d:%d:%d"

func (a clearAttempt) String() string {
	return fmt.Sprintf(clearAttemptFormat, a.cut.unix, a.cut.sequence, a.previous)
}

func parseClearAttempt(text string) (a clearAttempt, ok bool) {
	parsed, _ := fmt.Sscanf(text, clearAttemptFormat, &a.cut.unix, &a.cut.sequence, &a.previous)
	return a, parsed >= 2
}

// clearMutation returns the mutation that clears or deletes a chat. Files that the phone has saved to its gallery stay there.
func clearMutation(c chat, command *account.ClearChat, covered *waSyncAction.SyncActionMessageRange) appstate.MutationInfo {
	if command.Delete {
		m := appstate.BuildDeleteChat(c.jid, time.Time{}, nil, false).Mutations[0]
		m.Value.DeleteChatAction.MessageRange = covered
		return m
	}
	return appstate.MutationInfo{
		Index:   []string{appstate.IndexClearChat, c.jid.String(), digit(command.IncludeStarred), digit(false)},
		Version: 6,
		Value:   &waSyncAction.SyncActionValue{ClearChatAction: &waSyncAction.ClearChatAction{MessageRange: covered}},
	}
}

// clearedRange returns the range of a value that clears or deletes a chat.
func clearedRange(v *waSyncAction.SyncActionValue) *waSyncAction.SyncActionMessageRange {
	if v.GetDeleteChatAction() != nil {
		return v.GetDeleteChatAction().GetMessageRange()
	}
	return v.GetClearChatAction().GetMessageRange()
}

// covers reports whether range a is known to include all messages of range b.
func covers(a, b *waSyncAction.SyncActionMessageRange) bool {
	if a.GetLastMessageTimestamp() != b.GetLastMessageTimestamp() {
		return a.GetLastMessageTimestamp() > b.GetLastMessageTimestamp()
	}
	return slices.EqualFunc(a.GetMessages(), b.GetMessages(), func(x, y *waSyncAction.SyncActionMessage) bool {
		return x.GetKey().GetID() == y.GetKey().GetID()
	})
}

// digit returns the form of a boolean in an index.
func digit(b bool) string {
	if b {
		return "1"
	}
	return "0"
}
