package app

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/cmd/session-manager/internal/redundancy"
	"session-manager/node/account"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/codes"
	"session-manager/node/ownership"
)

// A node whose store was replaced by an old copy stops its accounts. /readyz, /cluster and the account list name the
// command that fixes this.
func TestOldStoreIsReported(t *testing.T) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		s := l.Own(t, 5)
		a := &app{keeper: l.Keeper, leaser: l.Leaser, health: &storeHealth{}, reason: l.Reason, view: &etcd.View{}}
		a.redundancy = new(redundancy.Monitor)
		b := &backend{reason: l.Reason}
		b.app.Store(a)
		entry := &account.Record{Cliente: 5, Phone: "+5491100000001", Desired: account.Running}
		if info := a.accounts().describe(entry); info.LastError.Code != "" {
			t.Errorf("before: %+v", info.LastError)
		}
		l.Binding.Store(&livenesstest.Binding{Err: fmt.Errorf("%w (a backup)", ownership.ErrOldStore)})
		l.Recheck(t.Context())
		time.Sleep(2 * l.Timing.Renew)
		info := a.accounts().describe(entry)
		if s.Runs() || info.LastError.Code != codes.StoreOldCopy.Name {
			t.Errorf("got running = %v and error %+v, want a stopped session and the old-store error", s.Runs(), info.LastError)
		}
		for route, text := range map[string]string{
			"/readyz": fmt.Sprint(b.Ready()), "/cluster": strings.Join(a.troubles(), " "), "/sessions": info.LastError.Message,
		} {
			if !strings.Contains(text, "old copy") || !strings.Contains(text, "accept-backup") {
				t.Errorf("%s shows %q, want a mention of the old copy and accept-backup", route, text)
			}
		}
	})
}
