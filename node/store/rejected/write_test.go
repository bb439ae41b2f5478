package rejected

import (
	"crypto/sha256"
	"fmt"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

func TestMemoryIsBoundedWhileNothingIsWritten(t *testing.T) {
	idle := database.StartBatcher(time.Hour, func() {})
	defer idle.Close()
	s := &Store{writer: idle, resolver: idle, pending: make(map[ownership.Cliente]map[entryKey]entry)}

	for i := range 100_000 {
		id := account.SendIdentity{Request: sha256.Sum256(fmt.Append(nil, i))}
		c := ownership.Cliente(i / 5000)
		s.Reject(c, id, account.RejectedSend{})
		s.Accept(c, id)
	}

	if len(s.pending[0]) != account.MaxRejectedSends || len(s.pending) != 10 || len(s.accepted) != maxAccepted {
		t.Errorf("got %d entries of the first account, %d accounts and %d accepted sends", len(s.pending[0]), len(s.pending), len(s.accepted))
	}
}
