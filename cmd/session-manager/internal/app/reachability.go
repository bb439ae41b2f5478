package app

import (
	"context"
	"net"
	"net/http"
	"time"

	"session-manager/node/cluster/health"
	"session-manager/node/lib/tally"
)

// resultsInterval is how often the node looks at the results of its work.
const resultsInterval = 2 * time.Second

func (a *app) monitorWhatsApp(ctx context.Context) { a.leaser.WatchWhatsApp(ctx, a.engine) }

// monitorResults reports work that keeps failing, and has the network probed after failures, until ctx is done. The database and the other
// nodes are probed all the time.
func (a *app) monitorResults(ctx context.Context) {
	var checkedAt time.Time
	every(ctx, resultsInterval, func() {
		if a.results.LastFailure(tally.Sends).After(checkedAt) || a.results.LastFailure(tally.Files).After(checkedAt) {
			a.leaser.SuspectNetwork()
		}
		checkedAt = time.Now()

		since, err := a.results.Check()
		a.leaser.RecordCheck(health.Failing, since, err)
	})
}

// probeAfterFailedDials has the network probed whenever a transport can't connect. Sockets to WhatsApp outlast a failure of DNS, so
// webhooks may be the only work that notices.
func (a *app) probeAfterFailedDials(t *http.Transport) {
	dial := t.DialContext
	t.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if err != nil {
			a.leaser.SuspectNetwork()
		}
		return conn, err
	}
}

// nameInFailures returns the node's name for failures that another node might not have, or "" if there can be no other node.
func (o Options) nameInFailures() string {
	if len(o.Etcd.Endpoints) == 0 {
		return ""
	}
	return o.Name
}
