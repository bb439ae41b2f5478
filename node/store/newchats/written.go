package newchats

import (
	"context"
	_ "embed"

	"session-manager/node/store/fence"
)

//go:embed statements/has_written.sql
var hasWrittenSQL string

// HasWritten reports whether the account's log has an incoming private message from a person, readable or not. Messages in groups don't
// count.
func (n *Counter) HasWritten(ctx context.Context, jids []string) (bool, error) {
	return fence.Read(ctx, n.guard, func(ctx context.Context) (found bool, err error) {
		c := n.guard.Hold.Cliente()
		p, err := n.contacts.Identify(ctx, c, jids)
		if err != nil {
			return false, err
		}
		var ranges [][2]string // see has_written.sql
		for _, lid := range p.LIDs {
			ranges = append(ranges, [2]string{lid + "@lid", lid + "@lie"})
		}
		for _, phone := range p.Phones {
			ranges = append(ranges, [2]string{phone + "@pn", phone + "@po"})
		}
		for _, r := range ranges {
			if err := n.guard.DB.QueryRow(ctx, hasWrittenSQL, int64(c), r[0], r[1]).Scan(&found); err != nil || found {
				return found, err
			}
		}
		return false, nil
	})
}
