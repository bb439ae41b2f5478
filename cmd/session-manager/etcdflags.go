package main

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/lib/certificate"
	"session-manager/node/lib/textfile"
)

// etcdFlags say how to use the etcd that --etcd names. That flag isn't among them, because the help of serve shows it in another group.
type etcdFlags struct {
	EtcdPrefix       string `default:"/session-manager/"`
	EtcdCA           string `type:"path" name:"etcd-ca-file"`
	EtcdCert         string `type:"path" name:"etcd-cert-file"`
	EtcdKey          string `type:"path" name:"etcd-key-file"`
	EtcdUser         string
	EtcdPasswordFile string `type:"path"`
}

// check validates the flags without reading their files.
func (f *etcdFlags) check(endpoints []string) error {
	for _, endpoint := range endpoints {
		address := strings.TrimPrefix(strings.TrimPrefix(endpoint, "https://"), "http://")
		if strings.Contains(address, "/") {
			return fmt.Errorf("--etcd: %q is not http://HOST:PORT", endpoint)
		}
		if err := checkHostPort(address); err != nil {
			return fmt.Errorf("--etcd: expected http://HOST:PORT: %w", err)
		}
	}
	if !strings.HasSuffix(f.EtcdPrefix, "/") {
		return fmt.Errorf("--etcd-prefix: %q must end with a slash", f.EtcdPrefix)
	}
	if (f.EtcdUser == "") != (f.EtcdPasswordFile == "") {
		return errors.New("--etcd-user, --etcd-password-file: both must be set")
	}
	if err := requireAllOrNone([]flagValue{{"--etcd-cert-file", f.EtcdCert}, {"--etcd-key-file", f.EtcdKey}}); err != nil {
		return err
	}
	if len(endpoints) == 0 && (f.EtcdUser != "" || f.EtcdCA != "" || f.EtcdCert != "") {
		return errors.New("--etcd: required with --etcd-user, --etcd-ca-file and --etcd-cert-file")
	}
	return nil
}

// load validates the flags, reads their files, and returns the settings for the given endpoints.
func (f *etcdFlags) load(endpoints []string) (app.Etcd, error) {
	if err := f.check(endpoints); err != nil {
		return app.Etcd{}, err
	}

	settings := app.Etcd{Endpoints: endpoints, Prefix: f.EtcdPrefix, Username: f.EtcdUser}
	if f.EtcdPasswordFile != "" {
		if _, err := textfile.Read(f.EtcdPasswordFile); err != nil {
			return app.Etcd{}, fmt.Errorf("--etcd-password-file: %w", err)
		}
		settings.PasswordFile = f.EtcdPasswordFile
	}
	if f.EtcdCA == "" && f.EtcdCert == "" {
		return settings, nil
	}
	settings.TLS = &tls.Config{MinVersion: tls.VersionTLS12}
	if f.EtcdCA != "" {
		pem, err := textfile.Read(f.EtcdCA)
		if err != nil {
			return app.Etcd{}, fmt.Errorf("--etcd-ca-file: %w", err)
		}
		settings.TLS.RootCAs = x509.NewCertPool()
		if !settings.TLS.RootCAs.AppendCertsFromPEM(pem) {
			return app.Etcd{}, fmt.Errorf("--etcd-ca-file: no certificate found in %s", f.EtcdCA)
		}
	}
	if f.EtcdCert != "" {
		cert, err := certificate.Open(certificate.Files{Cert: f.EtcdCert, Key: f.EtcdKey})
		if err != nil {
			return app.Etcd{}, fmt.Errorf("--etcd-cert-file, --etcd-key-file: %w", err)
		}
		settings.Certificate = cert
		settings.TLS.GetClientCertificate = cert.GetClientCertificate
	}
	return settings, nil
}
