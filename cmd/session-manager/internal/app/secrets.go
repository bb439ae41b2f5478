package app

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"os"

	"session-manager/node/cluster/etcd"
	"session-manager/router/peer"
)

// ConfigError is an error that only a configuration change can fix. Its message names the flag.
type ConfigError struct{ Err error }

func (e ConfigError) Error() string { return e.Err.Error() }
func (e ConfigError) Unwrap() error { return e.Err }

// initialSecrets returns the secrets with which this node authenticates from startup on. A node without --etcd
// generates one if none is configured. The result is empty if the nodes will agree on one through etcd.
func (o Options) initialSecrets(data *dataDir) (peer.Secrets, error) {
	if len(o.Secrets) > 0 || len(o.Etcd.Endpoints) > 0 {
		return peer.Secrets{Keys: o.Secrets}, nil
	}
	secret, err := data.Secret()
	return peer.Secrets{Keys: [][]byte{secret}}, err
}

// agreeOnSecrets obtains a shared secret through etcd if none is configured, and verifies that this node's secrets
// match the cluster's. Nodes on one machine therefore need no secret file: the access control of etcd protects the
// secret.
func (a *app) agreeOnSecrets(ctx context.Context, secrets peer.Secrets) (peer.Secrets, error) {
	if a.localEtcd != nil {
		return secrets, nil
	}
	ctx, cancel := context.WithTimeout(ctx, a.opts.Timing.TTL)
	defer cancel()
	if len(secrets.Keys) == 0 {
		text, err := a.etcd.AgreeSecret(ctx, hex.EncodeToString(newSecret()))
		if err != nil {
			return secrets, fmt.Errorf("agree on a cluster secret: %w", err)
		}
		key, err := hex.DecodeString(text)
		if err != nil || len(key) != peer.SecretSize {
			return secrets, errors.New("the cluster secret in etcd is invalid: stop all nodes and delete the secret/ keys under --etcd-prefix")
		}
		secrets = peer.Secrets{Keys: [][]byte{key}, Generated: true}
	}
	fingerprints := make([]string, len(secrets.Keys))
	for i, key := range secrets.Keys {
		fingerprints[i] = peer.Fingerprint(key)
	}
	err := a.etcd.CompareFingerprints(ctx, fingerprints)
	if errors.Is(err, etcd.ErrOtherSecret) {
		return secrets, ConfigError{fmt.Errorf("--cluster-secret-file: %w: use the same file as the other nodes. "+
			"During a rotation, pass the other secret as --cluster-secret-second-file. "+
			"If the secret is lost, stop all nodes and delete the etcd key %s",
			err, a.etcd.FingerprintsKey())}
	}
	return secrets, err
}

// peerOf converts a member record to the form that peer authentication uses.
func peerOf(m etcd.Member) peer.Node {
	return peer.Node{Name: m.Name, Address: m.Address}
}

func otherNodes(view *etcd.View) func() []peer.Node {
	return func() []peer.Node {
		members := view.Reachable()
		list := make([]peer.Node, len(members))
		for i, m := range members {
			list[i] = peerOf(m)
		}
		return list
	}
}

func newSecret() []byte {
	secret := make([]byte, peer.SecretSize)
	_, _ = rand.Read(secret) // never fails
	return secret
}

// Secret returns the secret that is stored in this directory, and generates it on first use.
func (d *dataDir) Secret() ([]byte, error) {
	path := d.file("secret")
	secret, err := os.ReadFile(path)
	switch {
	case errors.Is(err, os.ErrNotExist):
	case err != nil:
		return nil, fmt.Errorf("data directory: %w", err)
	case len(secret) != peer.SecretSize:
		return nil, fmt.Errorf("%s has %d bytes, expected %d: delete it to generate a new secret", path, len(secret), peer.SecretSize)
	default:
		return secret, nil
	}
	secret = newSecret()
	if err := d.write("secret", secret); err != nil {
		return nil, err
	}
	return secret, nil
}

// gossipSecrets returns the keys that encrypt gossip. Nodes that agreed on a secret through etcd don't encrypt gossip,
// and must stay compatible with running nodes. That is safe because gossip is only a hint and never grants ownership.
func (a *app) gossipSecrets() [][]byte {
	if a.secrets.Generated {
		return nil
	}
	return a.secrets.Keys
}
