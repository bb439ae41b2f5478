// Package lifecycle is the state machine of a session. It decides the account's state, what follows when a connection
// ends, and how long to wait before the next one.
//
// Machine.Step takes one Event and returns the Effects to carry out, which is the job of package session. The machine
// does no I/O and reads no clock: each event comes with its time. A Machine is not safe for concurrent use.
//
//	Idle       --Begin--> Reading
//	Reading    --Found--> Connecting; Delaying after repeated refusals; Pacing after too many connections
//	Delaying   --Elapsed--> Connecting, Pacing
//	Pacing     --Elapsed--> Connecting
//	Connecting --Codes--> Showing; --LoggedIn--> Online; --Ended--> what the Ending asks for
//	Showing    --Scanned--> Connecting; --Ended--> likewise
//	Online     --Ended--> likewise
//	Deleting   --Deleted--> Resting; --DeleteFailed--> Pausing
//	Refreshing --Refreshed--> Pausing, Resting
//	Pausing    --Elapsed--> Reading; --Returned--> Pausing, for a moment
//	Resting    --Elapsed--> Reading; --Refreshed--> Resting, for a moment
//
// An Ending leads to Reading, Pausing, Resting, Deleting, Refreshing or Over. Closing a connection takes time, so it
// takes two steps: the machine returns Close, and the session reports Ended. Callers see an account.State, which
// follows from the phase and the Ending: ../DESIGN.md lists its transitions and their causes.
//
// Request, Restart, Halt and Unlink may come at any time. The machine remembers them, and returns Proceed to interrupt
// what the session is waiting for. The last three are orders: an operator gives them.
//
// Invariants:
//   - callers never see a guess: the snapshot is Pending until the account has been read, and from a request that ends
//     a rest until the next state;
//   - a session opens at most maxConnections connections in connectionWindow, orders included;
//   - a paired account is retried for as long as it is owned, unless WhatsApp has banned it or an operator has
//     stopped it;
//   - failure counters are reset by an order, or when a connection has lasted for steady, and by nothing else;
//   - at most one Effect of a step has an answer, and it is the last one.
package lifecycle
