package app

import (
	"context"

	"session-manager/router/peer"
)

// handleReloads rereads the cluster secrets and triggers a check of the WhatsApp Web version on each reload request,
// until ctx is done. API keys, store keys and certificates need no request, because their files are polled every two seconds.
func (a *app) handleReloads(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-a.opts.Reload:
		}
		a.opts.Log.Info("reloading: cluster secrets now, API keys and certificates within seconds, passwords at the next login")
		a.engine.CheckVersion()
		if a.opts.ReadSecrets == nil || a.secrets.Generated || a.localEtcd != nil {
			continue
		}
		if err := a.reloadSecrets(ctx); err != nil {
			a.opts.Log.Error("reloading the cluster secret failed; keeping the previous one", "err", err)
		}
	}
}

// reloadSecrets switches to the secrets that the files contain now, provided that the cluster or this node already
// knows one of them.
func (a *app) reloadSecrets(ctx context.Context) error {
	keys, err := a.opts.ReadSecrets()
	if err != nil {
		return err
	}
	next, err := a.agreeOnSecrets(ctx, peer.Secrets{Keys: keys})
	if err != nil {
		return err
	}
	if err := a.gossip.Use(next.Keys); err != nil {
		return err
	}
	a.peerAuth.SetSecrets(next)
	a.secrets = next
	fingerprints := make([]string, len(keys))
	for i, key := range keys {
		fingerprints[i] = peer.Fingerprint(key)
	}
	a.opts.Log.Info("reloaded cluster secrets", "fingerprints", fingerprints)
	return nil
}
