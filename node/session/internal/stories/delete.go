package stories

import (
	"context"
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/keyed"
)

// Delete deletes a status for its recipients, including those who have opted out or were put on the deny list since. The caller has called
// conn.Conn.Admit.
func (s *Service) Delete(ctx context.Context, c *account.DeleteStory) error {
	client, err := s.conn.CurrentClient()
	if err != nil {
		return s.conn.CheckError(err)
	}
	return s.cfg.Keyed.Run(ctx, c.Key, c.BodyHash, func(request *keyed.Request) error {
		if c.Replayed = request.Acked; c.Replayed {
			return nil
		}
		key := storyKey(client, c.ID)
		story, err := s.cfg.Store.Story(ctx, key)
		if err != nil {
			return err
		}
		if !story.Found {
			return account.ErrStoryNotFound
		}
		if err := s.waitTurn(ctx, request.Duplicate, c.MaxPaceWait); err != nil {
			return err
		}
		defer s.cfg.Sender.Unlock()
		to, err := s.revokeAddresses(ctx, client, story.LIDs)
		if err != nil {
			return err
		}
		if err := request.Put(ctx); err != nil {
			return err
		}
		if err := s.cfg.Store.MarkStoryDeleted(ctx, key); err != nil {
			return err
		}
		revoke := client.BuildRevoke(types.StatusBroadcastJID, types.EmptyJID, c.ID)
		_, err = s.transmit(ctx, client, outgoing{send: request.Send, content: revoke, to: to})
		return err
	})
}

// revokeAddresses returns the addresses to which a deletion is sent. whatsmeow drops those on the deny list, so a recipient whose LID has
// been listed since is addressed by phone number.
func (s *Service) revokeAddresses(ctx context.Context, client *whatsmeow.Client, lids []string) ([]types.JID, error) {
	denied, err := s.denyList(ctx)
	if err != nil {
		return nil, err
	}
	to := make([]types.JID, len(lids))
	for i, lid := range lids {
		if to[i], err = types.ParseJID(lid); err != nil {
			return nil, err
		}
		if !slices.Contains(denied, to[i]) {
			continue
		}
		if to[i], err = client.Store.LIDs.GetPNForLID(ctx, to[i]); err != nil {
			return nil, err
		}
		if to[i].IsEmpty() || slices.Contains(denied, to[i]) {
			return nil, fmt.Errorf("%w: it now hides statuses from a recipient; delete the status on the phone", account.ErrStoryPrivacy)
		}
	}
	return to, nil
}
