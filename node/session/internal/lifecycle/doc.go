// Package lifecycle is the state machine of a session. It decides the account's state, what happens when a connection
// ends, and how long to wait before the next one.
//
// Start with Machine.Step, which takes one Event and returns the Effects for package session to run. The machine does
// no I/O and reads no clock: each event comes with its time. A Machine is not safe for concurrent use.
//
//	Idle       --Begin--> Reading
//	Reading    --Found--> Connecting; Delaying after repeated rejections; Pacing after too many connections
//	Delaying   --Elapsed--> Connecting, Pacing
//	Pacing     --Elapsed--> Connecting
//	Connecting --Codes--> Showing; --LoggedIn--> Online; --Ended--> depends on the Ending
//	Showing    --Scanned--> Connecting; --Ended--> depends on the Ending
//	Online     --Ended--> depends on the Ending
//	Deleting   --Deleted--> Resting; --DeleteFailed--> Pausing
//	Refreshing --Refreshed--> Pausing, Resting
//	Pausing    --Elapsed--> Reading; --StoreRecovered--> Pausing, for a moment
//	Resting    --Elapsed--> Reading; --Refreshed--> Resting, for a moment
//
// An Ending leads to Reading, Pausing, Resting, Deleting, Refreshing or Over; policy.go decides which. A pause is a
// short backoff. A rest is a long or indefinite wait after a failure that a retry wouldn't fix. Closing a connection
// takes two steps: the machine returns Close, and the session reports Ended. Callers see an account.State, which
// follows from the phase and the Ending. ../../DESIGN.md lists its transitions and their causes.
//
// Request, Restart, Halt and Unlink may arrive at any time. The machine records them, and returns Proceed to interrupt
// the session's current wait. The last three are an operator's commands.
//
// Invariants:
//   - callers never see a guess: the snapshot is Pending until the account has been read, and from a request that ends
//     a rest until the next state;
//   - a session opens at most maxConnections connections in connectionWindow, even on command;
//   - a paired account is retried for as long as it is owned, unless WhatsApp has banned it or an operator has stopped
//     it;
//   - only a command, or a connection that has lasted for stableAfter, resets the failure counters;
//   - at most one Effect of a step has a result, and it is the last one.
package lifecycle
