package api

import (
	"context"
	"time"

	"session-manager/node/account"
)

// A status response decides whether a message goes out: the hub checks the state before each send, and sends only if it
// is READY. Reads therefore wait briefly for a session that has just started or lost its connection, and never report a
// provisional state.

// Reasons for call.NotStarted. The router retries on the next owner, or on the same one a moment later.
const (
	reasonMoved   = "the account has moved to another node"
	reasonPending = "the account's state is not known yet"
)

const (
	// readWait is how long a read waits for READY, or for the state to be known. Callers time out after 5 s.
	readWait = 2 * time.Second
	// reconnectGrace is how long after a start or a disconnect requests keep waiting for a session. After that,
	// something is wrong and callers should see it.
	reconnectGrace = 10 * time.Second
)

// snapshotUse says whether a snapshot can be shown to callers. The values are ordered from best to worst.
type snapshotUse uint8

const (
	useShow  snapshotUse = iota // can be shown
	useWait                     // can be shown, but READY will probably follow soon
	useNone                     // provisional; must not be shown
	useMoved                    // the session has left this node
)

// useOf classifies a snapshot.
func useOf(snap *account.Snapshot) snapshotUse {
	switch {
	case snap.Ending:
		return useMoved
	case snap.Pending:
		return useNone
	case (snap.State == account.Reconnecting || snap.State == account.DisconnectedRecoverable) && time.Since(snap.Since) < reconnectGrace:
		return useWait
	}
	return useShow
}

// readable returns a snapshot that can be shown, waiting up to readWait for a session that is about to be READY. If
// there is none, reason is reasonMoved or reasonPending.
func readable(ctx context.Context, s account.Session) (snap account.Snapshot, reason string) {
	if snap = s.Snapshot(); useOf(&snap) == useShow {
		return snap, ""
	}
	return await(ctx, s, useShow)
}

// awaitKnown waits until the session's state is known. Its result is like the reason of readable.
func awaitKnown(ctx context.Context, s account.Session) (reason string) {
	_, reason = await(ctx, s, useWait)
	return reason
}

// await returns the first snapshot that is at least as good as want. After readWait, it settles for any that can be
// shown.
func await(ctx context.Context, s account.Session, want snapshotUse) (snap account.Snapshot, reason string) {
	timer := time.NewTimer(readWait)
	defer timer.Stop()
	for timedOut := false; ; {
		changed := s.Changed()
		snap = s.Snapshot()
		switch u := useOf(&snap); {
		case u <= want, u == useWait && timedOut:
			return snap, ""
		case u == useMoved:
			return snap, reasonMoved
		case timedOut:
			return snap, reasonPending
		}
		select {
		case <-changed:
		case <-timer.C:
			timedOut = true
		case <-ctx.Done():
			timedOut = true
		}
	}
}
