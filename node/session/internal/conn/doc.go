// Package conn is the connection that all parts of a session share, and the only package that depends on whatsmeow's internals.
//
// A Conn holds the account's current whatsmeow client. The session's run loop creates the client, opens its connections and reports each
// change of state. The other parts read the result with Conn.Current, register work that a stop must wait for with Conn.Admit, and call
// whatsmeow through Conn.SafeCall, Conn.Query or Conn.Mutate. errors.go translates whatsmeow's errors into those of package account.
//
// Upgrade whatsmeow with make bump. Review every use of DangerousInternals in this package, and the loggers that read its log lines:
// stanzalog.go, refresh.go, sendqueries.go and log.go.
package conn
