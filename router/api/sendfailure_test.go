package api

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
)

var mentionsRetry = regexp.MustCompile(`(?i)\b(retry|repeat)\b`)

func TestDescribeSendErrorFollowsTheErrorTable(t *testing.T) {
	for _, code := range codes.All {
		if code.Status == 0 {
			continue
		}
		f, ok := DescribeSendError(fmt.Errorf("sending: %w", code.NewWithMessage("it failed", "It failed; retry later")))
		if !ok || f.Code != code || f.Message == "" || mentionsRetry.MatchString(f.Message) {
			t.Errorf("%s: got %+v, %v", code.Name, f, ok)
		}
	}

	for _, err := range moveErrors {
		if f, ok := DescribeSendError(fmt.Errorf("%w: %w", account.ErrStoreUnavailable, err)); ok {
			t.Errorf("%v: got %+v, want a retry at the next owner", err, f)
		}
	}
}

func TestDescribeSendErrorTellsTemporaryFromPermanent(t *testing.T) {
	until := time.Now().Add(time.Hour)
	for _, row := range []struct {
		err       error
		code      *codes.Code
		temporary bool
		minWait   time.Duration
	}{
		{ownership.ErrUnknownOutcome, codes.OutcomeUnknown, true, 0},
		{&account.IncompleteAlbumError{Reason: "no response"}, codes.OutcomeUnknown, true, 0},
		{account.ErrNotReady, codes.SessionNotReady, true, 0},
		{account.ErrStoreUnavailable, codes.StoreUnavailable, true, 0},
		{context.DeadlineExceeded, codes.SendFailed, true, 0},
		{&account.FetchError{Reason: "503"}, codes.MediaFetchFailed, true, 0},
		{&account.PacedError{Remaining: 5 * time.Second}, codes.RateLimited, true, 5 * time.Second},
		{&account.RejectedError{Code: 429}, codes.WhatsAppLimited, true, time.Minute},
		{&account.NewChatError{Reason: account.WaitNewChatLimit, Until: until}, codes.NewChatLimit, true, time.Minute},
		{&account.NewChatError{Reason: account.WaitRestriction, Until: until}, codes.ReachoutLocked, true, time.Minute},
		{&account.FetchError{Reason: "404", Permanent: true}, codes.MediaFetchFailed, false, 0},
		{&account.RejectedError{Code: account.RejectedReachout}, codes.RecipientRefused, false, 0},
		{account.ErrOptedOut, codes.RecipientOptedOut, false, 0},
		{account.ErrReceivedFile, codes.Forbidden, false, 0},
		{errors.New("unexpected"), codes.SendFailed, false, 0},
	} {
		f, ok := DescribeSendError(row.err)
		if !ok || f.Code != row.code || f.Temporary != row.temporary || f.RetryAfter < row.minWait || mentionsRetry.MatchString(f.Message) {
			t.Errorf("%v: got %+v with code %v, %v", row.err, f, f.Code, ok)
		}
	}
}
