package tests_test

import (
	"context"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"

	"session-manager/bench/testkit/offline"
	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// A node must start with the environment from the Kubernetes manifests and the secrets from secrets.sh. There is no
// etcd or database, so the test checks only that the node listens.
func TestNodeStartsWithKubernetesSettings(t *testing.T) {
	if !offline.Inside() {
		offline.Require(t)
		testbin.Require(t, "openssl", "openssl")
		t.Parallel()
		// The child has no private address, like a pod whose only address is a global IPv6 address.
		built.Dir(t)
		if out, err := offline.Command(t.Context(), "-test.run", "^"+t.Name()+"$").CombinedOutput(); err != nil {
			t.Errorf("%v\n%s", err, out)
		}
		return
	}
	must(t, offline.Enter())
	for name, podIP := range map[string]string{"IPv4": "127.0.0.1", "IPv6": "::1"} {
		t.Run(name, func(t *testing.T) { startPod(t, podIP) })
	}
}

func startPod(t *testing.T, podIP string) {
	dir := t.TempDir()
	testbin.DependOn(t, "../secrets.sh")
	if out, err := exec.Command("../secrets.sh", built.Dir(t)+"/session-manager", dir+"/secrets").CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	var kustomization struct {
		Secrets []struct{ Files []string } `yaml:"secretGenerator"`
	}
	must(t, yaml.Unmarshal([]byte(read(t, "../kubernetes/kustomization.yaml")), &kustomization))
	for _, secret := range kustomization.Secrets {
		for _, file := range secret.Files {
			must(t, exec.Command("install", "-D", "-m", "600", filepath.Join(dir, file), filepath.Join(dir, "mounted", filepath.Base(file))).Run())
		}
	}
	replacer := strings.NewReplacer("/run/secrets/session-manager", dir+"/mounted", "$(POD_IP)", podIP, "/data", dir+"/data",
		"@postgres/", "@127.0.0.1:1/", "etcd-0.etcd:2379,https://etcd-1.etcd:2379,https://etcd-2.etcd:2379", "127.0.0.1:1")
	var env []string
	for line := range strings.Lines(read(t, "../kubernetes/settings.env")) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			env = append(env, replacer.Replace(line))
		}
	}
	var nodes struct {
		Spec struct {
			Template struct {
				Spec struct {
					Containers []struct {
						Args []string
						Env  []struct{ Name, Value string }
					}
				}
			}
		}
	}
	must(t, yaml.Unmarshal([]byte(read(t, "../kubernetes/node.yaml")), &nodes))
	node := nodes.Spec.Template.Spec.Containers[0]
	for _, e := range node.Env {
		if e.Value != "" { // skip valueFrom entries: the pod's name and address
			env = append(env, e.Name+"="+replacer.Replace(e.Value))
		}
	}
	p := process.New(process.Spec{
		Name: "node", Path: built.Dir(t) + "/session-manager", Args: node.Args, Log: dir + "/log",
		Env: append(env, "SESSION_MANAGER_WHATSAPP_ENDPOINT=ws://127.0.0.1:1/ws/chat",
			"SESSION_MANAGER_WHATSAPP_ROOT_KEY="+strings.Repeat("07", 32)),
		Ready: func(context.Context, string) (bool, error) {
			code, _ := roundTrip(net.JoinHostPort(podIP, "3001"), http.MethodGet, "/livez")
			return code == http.StatusOK, nil
		},
	})
	defer p.Kill()
	ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
	defer cancel()
	must(t, p.Start(ctx))
	if log := p.Log(); strings.Contains(log, "match no flag") {
		t.Error(log)
	}
}
