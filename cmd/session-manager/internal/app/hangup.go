package app

import (
	"context"

	"session-manager/router/peer"
)

// hangups reads the cluster's secrets again and has WhatsApp Web's version looked up, each time that it is asked to, until ctx ends. API
// keys and certificates need nobody to ask: they are looked at every two seconds anyway.
func (a *assembly) hangups(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-a.o.Hangup:
		}
		a.o.Log.Info("asked to read files again: cluster secrets now, API keys and certificates within seconds, passwords at the next login")
		a.engine.CheckVersion()
		if a.o.ReadSecrets == nil || a.secrets.Agreed || a.lone != nil {
			continue
		}
		if err := a.changeSecrets(ctx); err != nil {
			a.o.Log.Error("the cluster secret was not read again, the former one stays", "err", err)
		}
	}
}

// changeSecrets takes what stands in the files now, where the cluster knows it or this node knew it already.
func (a *assembly) changeSecrets(ctx context.Context) error {
	keys, err := a.o.ReadSecrets()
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
	a.proof.Use(next)
	a.secrets = next
	fingerprints := make([]string, len(keys))
	for i, key := range keys {
		fingerprints[i] = peer.Fingerprint(key)
	}
	a.o.Log.Info("cluster secrets were read again", "fingerprints", fingerprints)
	return nil
}
