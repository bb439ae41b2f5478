package tests_test

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"gopkg.in/yaml.v3"
)

// singleNodeEnvironment returns the variables that the node of compose-single.yml gets from a .env. It substitutes them as Compose does,
// and runs the entry point with env in place of the node. server-test.sh uses the real Compose.
func singleNodeEnvironment(t *testing.T, dotEnv map[string]string) string {
	t.Helper()
	var compose struct {
		Services map[string]struct {
			Entrypoint  []string
			Environment map[string]*string
			EnvFile     any `yaml:"env_file"`
		}
	}
	must(t, yaml.Unmarshal([]byte(read(t, "../compose-single.yml")), &compose))
	node := compose.Services["session-manager"]
	if node.EnvFile != nil {
		t.Fatal("env_file would give the node the backup's secrets")
	}

	substitute := func(expression string) string {
		name, fallback, _ := strings.Cut(expression, ":-")
		if dotEnv[name] == "" {
			return fallback
		}
		return dotEnv[name]
	}

	script := strings.NewReplacer("$$", "$", "/session-manager", "env", "/data", t.TempDir()).Replace(node.Entrypoint[2])
	command := exec.Command(node.Entrypoint[0], node.Entrypoint[1], script)
	command.Env = []string{"PATH=" + os.Getenv("PATH")}
	for name, template := range node.Environment {
		if template != nil {
			command.Env = append(command.Env, name+"="+os.Expand(*template, substitute))
		} else if value, isSet := dotEnv[name]; isSet {
			command.Env = append(command.Env, name+"="+value)
		}
	}

	out, err := command.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}

func TestSingleNodeGetsOnlyItsSettings(t *testing.T) {
	t.Parallel()
	for _, prefix := range []string{"", "SESSION_MANAGER_"} {
		got := singleNodeEnvironment(t, map[string]string{
			prefix + "ADMIN_KEY": "key", prefix + "PUBLIC_URL": "https://example.com", prefix + "KEEP_ROLLBACK": "true",
			"SESSION_MANAGER_SEND_PACE": "2s", "SESSION_MANAGER_NODE_NAME": "mine",
			"BACKUP_KEY_ID": "xyzzy", "BACKUP_SECRET": "xyzzy", "BACKUP_HEARTBEAT_URL": "xyzzy",
			"PORT": "xyzzy", "SESSION_MANAGER_URL": "xyzzy", "SESSION_MANAGER_API_KEY": "xyzzy", "SESSION_MANAGER_STORE": "xyzzy",
		})

		for _, want := range []string{"ADMIN_KEY=key", "PUBLIC_URL=https://example.com", "KEEP_ROLLBACK=true", "SEND_PACE=2s", "NODE_NAME=mine"} {
			if !slices.Contains(strings.Fields(got), "SESSION_MANAGER_"+want) {
				t.Errorf("prefix %q: the node lacks SESSION_MANAGER_%s", prefix, want)
			}
		}
		if strings.Contains(got, "xyzzy") {
			t.Errorf("the node has a variable that isn't meant for it:\n%s", got)
		}
	}
}

func TestSingleNodeRecognizesTheHTTPSProfile(t *testing.T) {
	t.Parallel()
	for profiles, want := range map[string]bool{
		"https": true, "backup,https": true, "backup, https": true, "https , backup": true, "*": true,
		"": false, "backup": false, "nohttps": false,
	} {
		got := singleNodeEnvironment(t, map[string]string{"COMPOSE_PROFILES": profiles, "DOMAIN": "example.com"})
		for _, variable := range []string{"SESSION_MANAGER_PUBLIC_URL=https://example.com\n", "SESSION_MANAGER_TRUSTED_PROXY="} {
			if strings.Contains(got, variable) != want {
				t.Errorf("COMPOSE_PROFILES=%s: has %q is %t, want %t", profiles, variable, !want, want)
			}
		}
	}
}
