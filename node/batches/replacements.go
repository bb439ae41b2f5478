package batches

import (
	"context"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

const (
	// replaceWindow is how long after a cancellation a new item counts as its replacement. It leaves time to complete an interrupted
	// correction, but doesn't reach the next day's use of the same tag.
	replaceWindow = 12 * time.Hour
	// maxCompared limits the items of one batch that are read to find the replacements of one page.
	maxCompared = 10 * pageSize
)

// addReplacements sets the ReplacedBy of the canceled items that have a tag.
func (r *Reader) addReplacements(ctx context.Context, c ownership.Cliente, items []Item) error {
	byTag := make(map[string][]*Item)
	for i := range items {
		if item := &items[i]; item.State == account.OutboxCanceled && item.Tag != "" && item.Chat != "" {
			byTag[item.Tag] = append(byTag[item.Tag], item)
		}
	}

	for tag, canceled := range byTag {
		filter := account.OutboxFilter{Tag: tag}
		for _, item := range canceled {
			filter.Chats = append(filter.Chats, item.Chat)
		}
		related, err := r.Outbox.Items(ctx, c, filter, "", maxCompared)
		if err != nil {
			return err
		}

		replacements := pairReplacements(related)
		for _, item := range canceled {
			item.ReplacedBy = replacements[item.ID]
		}
	}
	return nil
}

// pairReplacements returns the ID of each canceled item's replacement, given a batch's items in the order of their acceptance. An item
// replaces at most one, so if a person's two items are canceled and one is added, the other stays canceled.
func pairReplacements(items []account.OutboxItem) map[string]string {
	replacements := make(map[string]string)
	unpaired := make(map[string][]*account.OutboxItem) // by chat
	for i := range items {
		item := &items[i]
		canceled := unpaired[item.Chat]
		for j, old := range slices.Backward(canceled) {
			if gap := item.CreatedAt.Sub(old.FinishedAt); gap >= 0 && gap <= replaceWindow {
				replacements[old.ID] = item.ID
				canceled = slices.Delete(canceled, j, j+1)
				break
			}
		}

		if item.State == account.OutboxCanceled {
			canceled = append(canceled, item)
		}
		unpaired[item.Chat] = canceled
	}
	return replacements
}
