package stories

import (
	"context"
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/sendrules"
	"session-manager/node/session/internal/keyed"
	"session-manager/node/session/internal/send"
)

// Delete deletes a status for its recipients, including those who have opted out since.
func (s *Service) Delete(ctx context.Context, c *account.DeleteStory) error {
	return s.cfg.Sender.Run(ctx, send.Job{
		Kind: sendrules.Deletion, Carrier: &deletion{outgoing: outgoing{Service: s}, command: c},
		Key: c.Key, BodyHash: c.BodyHash, MaxPaceWait: c.MaxPaceWait,
	})
}

// deletion is the send.Carrier that deletes a status.
type deletion struct {
	outgoing
	command *account.DeleteStory
	story   account.StoredStory
}

func (d *deletion) Recall(_ context.Context, request *keyed.Request) (send.Progress, error) {
	if !request.Acked {
		return send.MaybeSent, nil
	}
	d.command.Replayed = true
	return send.Complete, nil
}

func (d *deletion) Resolve(ctx context.Context) (err error) {
	if err := d.connect(); err != nil {
		return err
	}
	d.story, err = d.cfg.Store.Story(ctx, storyKey(d.client, d.command.ID))
	if err == nil && !d.story.Found {
		return account.ErrStoryNotFound
	}
	return err
}

func (d *deletion) Build(context.Context, *keyed.Request) error {
	d.content = d.client.BuildRevoke(types.StatusBroadcastJID, types.EmptyJID, d.command.ID)
	return nil
}

func (d *deletion) Commit(ctx context.Context, request *keyed.Request) (err error) {
	if err := d.Resolve(ctx); err != nil { // again, because a retry of the status may have reached more people
		return err
	}
	if d.to, err = d.revokeAddresses(ctx, d.client, d.story.LIDs); err != nil {
		return err
	}
	if err := request.Put(ctx); err != nil {
		return err
	}
	return d.cfg.Store.MarkStoryDeleted(ctx, storyKey(d.client, d.command.ID))
}

func (d *deletion) Transmit(ctx context.Context, request *keyed.Request) (send.Transmission, error) {
	sent, err := d.transmit(ctx, request.Send)
	return send.Transmission{MaybeArrived: sent.maybeDelivered}, err
}

// revokeAddresses returns the phone numbers to which a deletion is sent. It fails if the deletion would skip a recipient: whatsmeow drops
// the numbers on the deny list, and can't address a LID.
func (s *Service) revokeAddresses(ctx context.Context, client *whatsmeow.Client, lids []string) ([]types.JID, error) {
	denied, err := s.denyList(ctx)
	if err != nil {
		return nil, err
	}

	numbers := make([]types.JID, len(lids))
	for i, text := range lids {
		lid, err := types.ParseJID(text)
		if err != nil {
			return nil, err
		}

		numbers[i], err = numberOf(ctx, client, lid)
		switch {
		case err != nil:
			return nil, err
		case numbers[i].IsEmpty():
			return nil, fmt.Errorf("%w: a recipient hides their number; delete the status on the phone", account.ErrStoryPrivacy)
		case slices.Contains(denied, numbers[i]):
			return nil, fmt.Errorf("%w: it now hides statuses from a recipient; delete the status on the phone", account.ErrStoryPrivacy)
		}
	}
	return numbers, nil
}
