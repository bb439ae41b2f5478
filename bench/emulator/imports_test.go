package emulator

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/testkit/testbin"
)

// The imports between the packages match the list in doc.go exactly.
func TestImportsMatchDoc(t *testing.T) {
	t.Parallel()
	doc, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	documented := map[string]string{}
	for _, line := range regexp.MustCompile(`(?m)^//\t([a-z/]+):(.*)$`).FindAllStringSubmatch(string(doc), -1) {
		documented[line[1]] = strings.TrimSpace(line[2])
	}

	testbin.DependOn(t, ".")
	out, err := exec.Command("go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "./...").Output()
	if err != nil {
		t.Fatal("go list: ", err)
	}
	for _, file := range regexp.MustCompile(`[a-z/]+/[a-z_*]+\.go`).FindAllString(string(doc), -1) {
		if found, err := filepath.Glob(file); len(found) == 0 || err != nil {
			t.Errorf("doc.go names %s, which doesn't exist", file)
		}
	}
	const root = "session-manager/bench/emulator"
	for line := range strings.Lines(string(out)) {
		imports := strings.Fields(line)
		pkg := strings.TrimPrefix(strings.TrimPrefix(imports[0], root), "/")
		if pkg == "" {
			pkg = "emulator"
		}
		var deps []string
		for _, path := range imports[1:] {
			if other, ok := strings.CutPrefix(path, root+"/"); ok {
				deps = append(deps, other)
			} else if strings.HasPrefix(path, "session-manager/") {
				t.Errorf("%s imports %s, but the emulator must not depend on the product", pkg, path)
			}
		}
		slices.Sort(deps)
		if want, ok := documented[pkg]; !ok || strings.Join(deps, " ") != want {
			t.Errorf("%s imports %v, but doc.go lists %q", pkg, deps, want)
		}
		delete(documented, pkg)
	}
	if len(documented) > 0 {
		t.Errorf("doc.go lists packages that don't exist: %v", documented)
	}
}
