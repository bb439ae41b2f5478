package tests_test

import (
	"crypto/tls"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/bench/testkit/testbin"

	"gopkg.in/yaml.v3"
)

// The "secrets" service must generate every secret that the containers mount, so that users need only Docker. The test
// runs the service's entry point on the host.
func TestComposeGeneratesAllSecrets(t *testing.T) {
	testbin.Require(t, "openssl", "openssl")
	testbin.DependOn(t, "../secrets.sh")
	t.Parallel()
	var compose struct {
		Secrets  map[string]struct{ File string }
		Services map[string]struct {
			Entrypoint, Volumes []string
			Build               struct{ Target string }
		}
	}
	must(t, yaml.Unmarshal([]byte(read(t, "../../docker-compose.yml")), &compose))
	service := compose.Services["secrets"]
	if service.Build.Target != "build" || len(service.Volumes) != 1 || service.Volumes[0] != "./deploy:/deploy" ||
		len(service.Entrypoint) == 0 {
		t.Fatalf("unexpected secrets service: %+v", service)
	}
	root := t.TempDir()
	must(t, exec.Command("cp", "-r", "../../deploy", root+"/deploy").Run())
	must(t, exec.Command("rm", "-rf", root+"/deploy/secrets").Run())
	replacer := strings.NewReplacer("/out", built.Dir(t), "/deploy/", root+"/deploy/")
	for i, word := range service.Entrypoint {
		service.Entrypoint[i] = replacer.Replace(word)
	}
	command := exec.Command(service.Entrypoint[0], service.Entrypoint[1:]...)
	command.Dir = "/"
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if len(compose.Secrets) == 0 {
		t.Error("docker-compose.yml declares no secrets")
	}
	for name, secret := range compose.Secrets {
		if read(t, filepath.Join(root, secret.File)) == "" {
			t.Errorf("%s is empty", name)
		}
	}
}

// likeLibreSSL makes OpenSSL write explicit curve parameters and no key identifiers, unless a command asks otherwise.
const likeLibreSSL = `#!/bin/sh
PATH=${PATH#*:}
case "$*" in
*named_curve*) ;;
*-newkey*) set -- "$@" -pkeyopt ec_param_enc:explicit ;;
esac
for argument; do
    for name in subjectKeyIdentifier authorityKeyIdentifier; do
        [ "$previous" != -extfile ] || grep -q $name "$argument" || echo $name=none >>"$argument"
    done
    previous=$argument
done
exec openssl "$@"
`

func TestCertificatesDontDependOnTheDefaultsOfOpenSSL(t *testing.T) {
	testbin.Require(t, "openssl", "openssl")
	testbin.DependOn(t, "../secrets.sh")
	t.Parallel()
	dir := t.TempDir()
	must(t, os.WriteFile(dir+"/openssl", []byte(likeLibreSSL), 0o700))

	runLogged(t, "env", "PATH="+dir+":"+os.Getenv("PATH"), "../secrets.sh", built.Dir(t)+"/session-manager", dir)

	for cert, key := range map[string]string{"/etcd_ca": "/etcd_ca_key", "/etcd_cert": "/etcd_key"} {
		pair, err := tls.LoadX509KeyPair(dir+cert, dir+key)
		must(t, err)
		if len(pair.Leaf.SubjectKeyId) == 0 || len(pair.Leaf.AuthorityKeyId) == 0 {
			t.Errorf("%s lacks a key identifier", cert)
		}
	}
	runLogged(t, "openssl", "verify", "-x509_strict", "-CAfile", dir+"/etcd_ca", dir+"/etcd_cert")
}
