// Package crash identifies the account that crashed the process, so that it can be quarantined.
//
// whatsmeow handles incoming stanzas on its own goroutines. A panic there kills the process, and WhatsApp redelivers
// the stanza to the account's next owner, which crashes too. Sessions label their goroutines with the account, and new
// goroutines inherit labels, so the runtime's crash report names the account (see [Blame]). No other evidence counts:
// not a kill, running out of memory, or a crash in an unlabeled goroutine. Counting crashes per account would blame
// innocent accounts that moved from node to node along with the culprit.
//
// The dying process writes its report to a file in the data directory (see [SetOutput]). The report has two readers:
//
//   - The watcher is a small child process that waits on a pipe for the node to exit (see [Watch]). It quarantines the
//     account right away, before the next owner logs in. A container's main process takes its children with it, so there
//     the roles are swapped: that process is the watcher, and runs the node as its child (see [RunChild]).
//   - The restarted node reads it (see [HandleReports]), because the watcher may have died too.
//
// The store records an incident under the ID of the crashed process, so it counts once even if both report it.
package crash
