package chats

import (
	"errors"
	"fmt"
	"math"
	"regexp"
	"strconv"

	"session-manager/node/account"
)

// A cursor is the place of the last item of a page, as POSITION.SEQUENCE. The cursors of release 0.3 never contain a period.

var (
	// ErrCursor is returned for a cursor that can't be used.
	ErrCursor = errors.New("cursor must be the next_cursor of a previous response")
	// errOldCursor is returned for a cursor in the format of release 0.3.
	errOldCursor = fmt.Errorf("%w; if a node of an earlier release returned it, start again from the first page", ErrCursor)

	cursorFormat    = regexp.MustCompile(`^(-?[0-9]{1,19})[.]([0-9]{1,19})$`)
	oldCursorFormat = regexp.MustCompile(`^[0-9A-Za-z_-]+$`)
)

// afterAll is a place that is newer than all messages.
var afterAll = account.Place{Position: math.MaxInt64, Sequence: math.MaxInt64}

// FormatCursor returns the cursor of the page that follows the item at last.
func FormatCursor(last account.Place) string {
	return strconv.FormatInt(last.Position, 10) + "." + strconv.FormatInt(last.Sequence, 10)
}

// ParseCursor is the inverse of FormatCursor. For "" it returns a place that is newer than all messages. Its errors wrap ErrCursor.
func ParseCursor(text string) (account.Place, error) {
	if text == "" {
		return afterAll, nil
	}
	if parts := cursorFormat.FindStringSubmatch(text); parts != nil {
		// A number that is out of range becomes the nearest one in range, which selects the same items.
		position, _ := strconv.ParseInt(parts[1], 10, 64)
		sequence, _ := strconv.ParseInt(parts[2], 10, 64)
		return account.Place{Position: position, Sequence: sequence}, nil
	}
	if oldCursorFormat.MatchString(text) {
		return account.Place{}, errOldCursor
	}
	return account.Place{}, ErrCursor
}
