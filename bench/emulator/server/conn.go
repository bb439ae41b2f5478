package server

import (
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/socket"
)

// conn is a client connection and its protocol state. Server.mu guards all fields except Conn, peer and host.
type conn struct {
	*socket.Conn
	peer *referee.Socket // nil in tests
	host string          // Host header of the client's request

	device   *device  // set after login
	pairing  *pairing // set while pairing
	login    int      // the device's login number, starting at 1
	passive  bool     // the client wants no stanzas until it reports that it is active
	pulls    bool     // the client requests its offline queue in batches
	welcomed bool     // <success> was sent

	available   bool // the client's presence is "available"
	syncStarted bool // the initial sync has started on this connection
	offline     offlineState
	replaced    bool // closed by the server or replaced by a newer login
}
