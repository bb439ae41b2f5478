package tests_test

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/testbin"
)

var built testbin.Programs

func TestMain(m *testing.M) { built.Main(m) }

// serviceUser is a UID that owns no files, like those that DynamicUser= allocates.
const serviceUser = 61184

// The unit's command must start as an unprivileged user with only systemd's copies of the root-only configuration and
// secrets. The test imitates systemd, which may not be running.
func TestUnitReadsItsSecrets(t *testing.T) {
	t.Parallel()
	dir, err := os.MkdirTemp("", "unit-") // t.TempDir is not accessible to other users
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	must(t, os.Chmod(dir, 0o755))
	etc, credentials, state, program := dir+"/etc", dir+"/credentials", dir+"/state", dir+"/session-manager"
	must(t, os.MkdirAll(etc+"/session-manager", 0o700))
	must(t, os.Mkdir(credentials, 0o700))
	must(t, os.Mkdir(state, 0o700))
	must(t, exec.Command("cp", "-L", built.Dir(t)+"/session-manager", program).Run())

	must(t, exec.Command(program, "keys", "make", "--file", etc+"/session-manager/api_keys", "--name", "hub", "--clientes", "*").Run())
	must(t, os.WriteFile(etc+"/session-manager/cluster", bytes.Repeat([]byte{7}, 32), 0o600))
	flags := strings.NewReplacer("#api-keys-file", "api-keys-file", "#cluster-secret-file", "cluster-secret-file",
		"/run/credentials/session-manager.service", credentials,
		"127.0.0.1:3001", "127.0.0.1:0").Replace(read(t, "../session-manager.yaml"))
	// Nothing listens on port 1.
	flags += "\nwhatsapp-endpoint: ws://127.0.0.1:1/ws/chat\nwhatsapp-root-key: \"" + strings.Repeat("07", 32) + "\"\n"
	write(t, etc+"/session-manager.yaml", flags)

	var command []string
	for line := range strings.Lines(read(t, "../session-manager.service")) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		switch key {
		case "ExecStart":
			command = strings.Fields(strings.NewReplacer("/usr/local/bin/session-manager", program, "%d", credentials,
				"/var/lib/session-manager", state, "/etc/", etc+"/").Replace(value))
		case "LoadCredential":
			id, path, _ := strings.Cut(value, ":")
			loadCredential(t, credentials+"/"+id, strings.Replace(path, "/etc", etc, 1))
		}
	}
	spec := process.Spec{Name: "unit", Path: command[0], Args: command[1:], Dir: "/", Log: filepath.Join(t.TempDir(), "log"),
		Ready: func(_ context.Context, out string) (bool, error) { _, ok := process.ReadyLine(out); return ok, nil }}
	if os.Geteuid() == 0 {
		spec.Credential = &syscall.Credential{Uid: serviceUser, Gid: serviceUser}
		for _, tree := range []string{credentials, state} {
			must(t, exec.Command("chown", "-R", "61184:61184", tree).Run())
		}
	}
	p := process.New(spec)
	t.Cleanup(p.Kill)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	must(t, p.Start(ctx))
}

// systemd kills a process that makes a call outside its filter, and @system-service lacks those that package confine needs.
func TestUnitAllowsLandlock(t *testing.T) {
	t.Parallel()
	var allowed []string
	for line := range strings.Lines(read(t, "../session-manager.service")) {
		if calls, ok := strings.CutPrefix(line, "SystemCallFilter="); ok {
			allowed = append(allowed, strings.Fields(calls)...)
		}
	}
	calls := regexp.MustCompile(`SYS_(LANDLOCK_\w+)`).FindAllStringSubmatch(read(t, "../../node/media/confine/landlock_linux.go"), -1)
	if len(calls) == 0 {
		t.Fatal("package confine makes no Landlock calls; the pattern is out of date")
	}
	for _, call := range calls {
		if name := strings.ToLower(call[1]); !slices.Contains(allowed, name) {
			t.Errorf("SystemCallFilter lacks %s", name)
		}
	}
}

// loadCredential copies a file, or each file in a directory, as LoadCredential= does.
func loadCredential(t *testing.T, to, from string) {
	t.Helper()
	files, err := os.ReadDir(from)
	if err != nil {
		write(t, to, read(t, from))
		return
	}
	for _, f := range files {
		write(t, to+"_"+f.Name(), read(t, from+"/"+f.Name()))
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The chown command in docs/backups.md must work even if DIR is a symlink, which /var/lib/NAME is under DynamicUser=.
func TestRestoredFilesBelongToTheService(t *testing.T) {
	testbin.RequireRoot(t)
	dir := t.TempDir()
	must(t, os.Mkdir(dir+"/private", 0o700))
	must(t, os.Chown(dir+"/private", serviceUser, serviceUser))
	write(t, dir+"/private/store.db", "")
	must(t, os.Symlink("private", dir+"/state"))
	for line := range strings.Lines(read(t, "../docs/backups.md")) {
		if command := strings.TrimSpace(line); strings.HasPrefix(command, "chown ") {
			must(t, exec.Command("sh", "-c", strings.ReplaceAll(command, "DIR", dir+"/state")).Run())
		}
	}
	file, err := os.Stat(dir + "/private/store.db")
	must(t, err)
	if owner := file.Sys().(*syscall.Stat_t).Uid; owner != serviceUser {
		t.Errorf("store.db is owned by UID %d, want the service's user", owner)
	}
}
