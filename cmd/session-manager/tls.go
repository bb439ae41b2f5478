package main

import (
	"cmp"
	"errors"
	"fmt"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/cluster/etcd"
	"session-manager/node/lib/certificate"
)

// tlsFlags are the TLS flags of serve.
type tlsFlags struct {
	Cert string `group:"callers" type:"path" name:"tls-cert-file"`
	Key  string `group:"callers" type:"path" name:"tls-key-file"`

	PeerCert string `group:"nodes" type:"path" name:"peer-tls-cert-file"`
	PeerKey  string `group:"nodes" type:"path" name:"peer-tls-key-file"`
	PeerCA   string `group:"nodes" type:"path" name:"peer-tls-ca-file"`
	Peer     string `group:"nodes" name:"peer-tls" enum:",accept,offer,require" default:""`
}

// check validates the flags without reading their files.
func (c *tlsFlags) check(*app.Options) error {
	public := []flagValue{{"--tls-cert-file", c.Cert}, {"--tls-key-file", c.Key}}
	peer := []flagValue{{"--peer-tls-cert-file", c.PeerCert}, {"--peer-tls-key-file", c.PeerKey}, {"--peer-tls-ca-file", c.PeerCA}}
	for _, group := range [][]flagValue{public, peer} {
		if err := requireAllOrNone(group); err != nil {
			return err
		}
	}

	if c.PeerCert == "" && c.Peer != "" {
		return errors.New("--peer-tls: requires --peer-tls-cert-file, --peer-tls-key-file and --peer-tls-ca-file")
	}
	return nil
}

// load reads the certificates into o. Its errors name the flags.
func (c *tlsFlags) load(o *app.Options) (err error) {
	if c.Cert != "" {
		if o.TLS, err = certificate.Open(certificate.Files{Cert: c.Cert, Key: c.Key}); err != nil {
			return fmt.Errorf("--tls-cert-file, --tls-key-file: %w", err)
		}
	}

	if c.PeerCert != "" {
		o.PeerTLSStep = cmp.Or(etcd.PeerTLS(c.Peer), etcd.PeerTLSRequire)
		if o.PeerTLS, err = certificate.Open(certificate.Files{Cert: c.PeerCert, Key: c.PeerKey, CA: c.PeerCA}); err != nil {
			return fmt.Errorf("--peer-tls-cert-file, --peer-tls-key-file, --peer-tls-ca-file: %w", err)
		}
	}
	return nil
}

type flagValue struct{ name, value string }

// requireAllOrNone returns an error that names a missing flag if only some of the flags are set.
func requireAllOrNone(flags []flagValue) error {
	given := ""
	for _, f := range flags {
		if f.value != "" {
			given = f.name
		}
	}
	for _, f := range flags {
		if given != "" && f.value == "" {
			return fmt.Errorf("%s: required with %s", f.name, given)
		}
	}
	return nil
}
