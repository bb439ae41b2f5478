package stories

import (
	"context"
	"fmt"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
)

// reasons lists the reasons for leaving a person out. Stored results refer to their positions, so only append to it.
var reasons = []account.LeftOutReason{
	account.LeftOutNotSaved, account.LeftOutNotOnWhatsApp, account.LeftOutHidden, account.LeftOutOptedOut, account.LeftOutRestricted,
	account.LeftOutUnreachable,
}

// result is the outcome of a post, as it is stored under the idempotency key. It names nobody, because keys outlast the erasure of a
// person's data.
type result struct {
	id         string
	unix       int64 // the time of WhatsApp's acknowledgement
	recipients int
	marks      string // for each entry of the request's list, markSent or markReason plus a position in reasons
}

const (
	markSent   = '+'
	markReason = 'a'
)

func newResult(id string, at time.Time, people audience) result {
	marks := make([]byte, len(people))
	for i, r := range people {
		if marks[i] = markSent; r.leftOut != "" {
			marks[i] = markReason + byte(slices.Index(reasons, r.leftOut))
		}
	}
	return result{id, at.Unix(), len(people.lids()), string(marks)}
}

func (r result) String() string {
	return fmt.Sprintf("%s %d %d %s", r.id, r.unix, r.recipients, r.marks)
}

// parseResult parses the stored result of a request. ok is false if the request has only its message ID, so that it isn't complete.
func parseResult(stored string) (r result, ok bool) {
	_, err := fmt.Sscanf(stored, "%s %d %d %s", &r.id, &r.unix, &r.recipients, &r.marks)
	return r, err == nil
}

// describe returns the response to the request whose list is to.
func (s *Service) describe(ctx context.Context, r result, to []string) account.PostedStory {
	posted := account.PostedStory{ID: r.id, Timestamp: time.Unix(r.unix, 0).UTC(), Recipients: r.recipients}
	for i, mark := range []byte(r.marks) {
		if mark == markSent {
			continue
		}
		entry := account.LeftOut{To: to[i], Reason: reasons[mark-markReason]}
		if person, err := s.identify(ctx, to[i:i+1]); err == nil { // the status is posted, so the request must not fail now
			entry.Person = address.Person{Phone: person[0].phone().User, LID: person[0].lid().String()}
		}
		posted.LeftOut = append(posted.LeftOut, entry)
	}
	return posted
}
