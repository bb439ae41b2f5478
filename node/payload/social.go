package payload

import (
	"cmp"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
)

// Meeting is an event or a scheduled call that the sender announces.
type Meeting struct {
	Name        string `json:"name"`
	Description string `json:"description,omitempty"`
	StartsAt    string `json:"starts_at,omitempty"`
	EndsAt      string `json:"ends_at,omitempty"`
	Link        string `json:"link,omitempty"` // URL for joining the call
	Canceled    bool   `json:"canceled,omitempty"`
}

// Invite is an invitation to a group or a channel.
type Invite struct {
	Chat      string `json:"chat"` // JID
	Name      string `json:"name"`
	Code      string `json:"code,omitempty"`
	ExpiresAt string `json:"expires_at,omitempty"`
}

// readSocial reads events, invitations, comments, answers, and the remaining types that have only a name or a text.
func (c *Content) readSocial(body any, depth int) {
	switch b := body.(type) {
	case *waE2E.EventMessage:
		c.Event = &Meeting{
			Name: b.GetName(), Description: b.GetDescription(), StartsAt: unixTime(b.GetStartTime()), EndsAt: unixTime(b.GetEndTime()),
			Link: b.GetJoinLink(), Canceled: b.GetIsCanceled(),
		}
		c.Location = locationOf(b.GetLocation())
		c.setText(b.GetName(), b.GetDescription())
	case *waE2E.EventInviteMessage:
		c.Event = &Meeting{
			Name: b.GetEventTitle(), StartsAt: unixTime(b.GetStartTime()), EndsAt: unixTime(b.GetEndTime()),
			Link: b.GetCallLink(), Canceled: b.GetIsCanceled(),
		}
		c.setText(b.GetEventTitle(), b.GetCaption())
	case *waE2E.ScheduledCallCreationMessage:
		c.Event = &Meeting{Name: b.GetTitle(), StartsAt: unixTime(b.GetScheduledTimestampMS() / 1000)}
		c.setText(b.GetTitle())
	case *waE2E.GroupInviteMessage:
		c.Invite = &Invite{Chat: b.GetGroupJID(), Name: b.GetGroupName(), Code: b.GetInviteCode(), ExpiresAt: unixTime(b.GetInviteExpiration())}
		c.setText(cmp.Or(b.GetCaption(), b.GetGroupName()))
	case *waE2E.NewsletterAdminInviteMessage:
		c.Invite = &Invite{Chat: b.GetNewsletterJID(), Name: b.GetNewsletterName(), ExpiresAt: unixTime(b.GetInviteExpiration())}
		c.setText(cmp.Or(b.GetCaption(), b.GetNewsletterName()))
	case *waE2E.NewsletterFollowerInviteMessage:
		c.Invite = &Invite{Chat: b.GetNewsletterJID(), Name: b.GetNewsletterName()}
		c.setText(cmp.Or(b.GetCaption(), b.GetNewsletterName()))
	case *waE2E.CommentMessage:
		c.readBody(Classify(b.GetMessage()), depth+1)
		c.parent = b.GetTargetMessageKey()
	case *waE2E.QuestionResponseMessage:
		c.Text, c.parent = textOrNil(b.GetText()), b.GetKey()
	case *waE2E.StatusQuestionAnswerMessage:
		c.Text, c.parent = textOrNil(b.GetText()), b.GetKey()
	case *waE2E.StatusQuotedMessage:
		c.Text, c.parent = textOrNil(b.GetText()), b.GetOriginalStatusID()
	case *waE2E.AIRichResponseMessage:
		var parts []string
		for _, part := range b.GetSubmessages() {
			parts = append(parts, part.GetMessageText())
		}
		c.setText(parts...)
	case *waE2E.StickerPackMessage:
		c.setText(b.GetName(), b.GetCaption())
	case *waE2E.PollResultSnapshotMessage:
		c.setText(b.GetName())
	case *waE2E.MusicMessage:
		c.setText(b.GetSongUri())
	case *waE2E.BCallMessage:
		c.setText(b.GetCaption())
	}
}

// lastUnixTime is the last second of the year 9999, after which RFC 3339 has no dates.
const lastUnixTime = 253_402_300_799

// unixTime formats a time that a sender gave in Unix seconds. It returns "" if there is none or it is out of range.
func unixTime(seconds int64) string {
	if seconds <= 0 || seconds > lastUnixTime {
		return ""
	}
	return Time(time.Unix(seconds, 0))
}
