package session

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/session/internal/lifecycle"
)

// Do carries out a command, and sets its results. Each command has a method of its own, which says what its errors mean.
func (s *Session) Do(ctx context.Context, command account.Command) (err error) {
	switch c := command.(type) {
	case *account.SendMessage:
		c.Sent, err = s.Send(ctx, c.Message)
	case *account.FindSend:
		c.Found, err = s.isRepeated(ctx, &account.Message{Key: c.Key, BodyHash: c.BodyHash})
	case *account.MarkRead:
		err = s.MarkRead(ctx, c)
	case *account.ShowTyping:
		err = s.ShowTyping(ctx, c.Chat, c.State)
	case *account.Check:
		c.Contacts, err = s.Check(ctx, c.Numbers, c.Country)
	case *account.RenewQR:
		err = s.RenewQR(ctx)
	case *account.PairByCode:
		c.Pairing, err = s.PairByCode(ctx, c.Phone)
	case *account.AnswerPasskey:
		err = s.AnswerPasskey(ctx, c.Credential)
	case *account.ConfirmPasskey:
		err = s.ConfirmPasskey(ctx)
	case *account.Restart:
		err = s.Restart(ctx)
	case *account.Start:
		err = s.Start(ctx)
	case *account.Halt:
		err = s.Halt(ctx)
	case *account.Logout:
		c.Confirmed, err = s.Logout(ctx)
	case *account.Delete:
		c.Confirmed, err = s.Delete(ctx)
	case *account.ReadSettings:
		err = s.ReadSettings(ctx)
	case *account.Reupload:
		err = s.Reupload(ctx, c)
	case *account.Upload:
		err = s.Upload(ctx, c)
	case *account.CodeFetched:
		s.step(lifecycle.CodeFetched{})
	default:
		return s.withChatLimit(ctx, s.doInGroups(ctx, command))
	}
	return err
}
