package nodejs

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The third-party clients are pinned by version and hash, so npm installs only the code that was reviewed. The registry
// is not pinned.
func TestClientDependenciesArePinned(t *testing.T) {
	for _, name := range []string{"cloudclient", "baileys", "signatures", "mcp"} {
		dir := filepath.Join("..", "..", "interop", name, "js")
		var wanted struct{ Dependencies map[string]string }
		read(t, filepath.Join(dir, "package.json"), &wanted)
		if len(wanted.Dependencies) == 0 {
			t.Errorf("%s: no dependencies", name)
		}
		var lock struct {
			Packages map[string]struct{ Version, Integrity string }
		}
		raw := read(t, filepath.Join(dir, "package-lock.json"), &lock)
		for library, version := range wanted.Dependencies {
			if lock.Packages["node_modules/"+library].Version != version {
				t.Errorf("%s: %s is required as %s, want exactly the locked version", name, library, version)
			}
		}
		for library, p := range lock.Packages {
			if library != "" && (!strings.HasPrefix(p.Integrity, "sha512-") || p.Version == "") {
				t.Errorf("%s: %s is not pinned: %+v", name, library, p)
			}
		}
		options, err := os.ReadFile(filepath.Join(dir, ".npmrc"))
		if err != nil || strings.Contains(raw, `"resolved"`) || !strings.Contains(string(options), "omit-lockfile-registry-resolved=true") ||
			!strings.Contains(string(options), "ignore-scripts=true") {
			t.Errorf("%s: .npmrc: %v %s", name, err, options)
		}
	}
}

func read(t *testing.T, file string, into any) string {
	t.Helper()
	raw, err := os.ReadFile(file)
	if err == nil {
		err = json.Unmarshal(raw, into)
	}
	if err != nil {
		t.Fatal(err)
	}
	return string(raw)
}

func TestFindNamesMissingDependency(t *testing.T) {
	if _, err := Find(t.Context(), t.TempDir(), "chat"); !errors.Is(err, ErrMissing) {
		t.Errorf("without the package: %v", err)
	}
	t.Setenv("PATH", t.TempDir())
	_, err := Find(t.Context(), t.TempDir(), "chat")
	if !errors.Is(err, ErrMissing) || !strings.Contains(err.Error(), "install-dev-tools.sh npm") {
		t.Errorf("without Node.js: %v", err)
	}
}
