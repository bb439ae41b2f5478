package main

import (
	"bytes"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/node/lib/testwait"
)

// wantAccess checks the status that each key gets from an operator's route.
func wantAccess(t *testing.T, address string, statuses map[string]int) {
	t.Helper()
	for key, want := range statuses {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+address+"/keys", nil)
		if err != nil {
			t.Fatal(err)
		}
		request.Close = true
		request.Header.Set("X-API-Key", key)

		testwait.Eventually(t, "the node to load the keys in the database", func() bool {
			response, err := http.DefaultClient.Do(request)
			if err != nil {
				t.Fatal(err)
			}
			defer response.Body.Close()

			if response.StatusCode != want && response.StatusCode != http.StatusServiceUnavailable {
				t.Fatalf("key %q: got status %d, want %d", key, response.StatusCode, want)
			}
			return response.StatusCode == want
		})
	}
}

func TestAdminKeyIsCreatedOnceAndCanBeReplaced(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "data", "admin_key")
	var created string

	t.Run("the first start creates it", func(t *testing.T) {
		_, node := startNodeProcess(t, "--admin-key-file", file, "--drain-grace", "0s")
		content, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		created = strings.TrimSpace(string(content))

		wantAccess(t, node.Public, map[string]int{created: http.StatusOK, "": http.StatusUnauthorized})
		if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("got %v, %v; want mode 0600", info, err)
		}
	})
	t.Run("the next start keeps it", func(t *testing.T) {
		_, node := startNodeProcess(t, "--admin-key-file", file, "--admin-key=", "--drain-grace", "0s")
		wantAccess(t, node.Public, map[string]int{created: http.StatusOK})
	})
	t.Run("a given key replaces it", func(t *testing.T) {
		const given = "0123456789abcdef0123456789abcdef"
		_, node := startNodeProcess(t, "--admin-key-file", file, "--admin-key", given, "--drain-grace", "0s")
		wantAccess(t, node.Public, map[string]int{given: http.StatusOK, created: http.StatusUnauthorized})
	})
}

func TestUnusableAdminKeyPreventsTheStart(t *testing.T) {
	empty := filepath.Join(t.TempDir(), "empty")
	if err := os.WriteFile(empty, nil, 0o600); err != nil {
		t.Fatal(err)
	}

	for name, args := range map[string][]string{
		"a short key":      {"--admin-key", "hunter2"},
		"a blank key":      {"--admin-key", " "},
		"an empty file":    {"--admin-key-file", empty},
		"a directory":      {"--admin-key-file", t.TempDir()},
		"with a keys file": {"--admin-key-file", empty, "--api-keys-file", empty},
	} {
		var out bytes.Buffer
		code := run(append([]string{"serve"}, nodeArgs(t, args...)...), &out, &out)
		if code != 2 || !strings.Contains(out.String(), args[0]) || strings.Contains(out.String(), "hunter2") {
			t.Errorf("%s: got exit code %d and %q; want 2 and the flag's name, without the key", name, code, &out)
		}
	}
}
