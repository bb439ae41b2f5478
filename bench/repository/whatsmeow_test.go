package repository_test

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/printer"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const (
	whatsmeowModule = "go.mau.fi/whatsmeow"
	replacedList    = "testdata/replaced.txt"
)

var accept = flag.Bool("accept", false, "record the pinned whatsmeow's functions in "+replacedList)

// A fix in a function that we replace doesn't reach us with an upgrade, and fails no other test.
func TestReplacedWhatsmeowFunctionsAreUnchanged(t *testing.T) {
	version, dir := pinnedWhatsmeow(t)
	lines := strings.Split(readText(t, replacedList), "\n")

	var reviewed string
	for i, line := range lines {
		switch fields := strings.Fields(line); {
		case len(fields) == 0 || fields[0] == "#":
		case len(fields) == 2 && fields[0] == "reviewed":
			reviewed = whatsmeowModule + "@" + fields[1]
			lines[i] = "reviewed " + version
		case len(fields) == 4:
			want, file, name, ours := fields[0], fields[1], fields[2], fields[3]
			if _, err := os.Stat(filepath.Join(top, ours)); err != nil {
				t.Errorf("our version of %s is gone, so correct %s: %v", name, replacedList, err)
			}

			path := filepath.Join(dir, file)
			got, err := hashFunction(path, name)
			if err != nil {
				t.Errorf("%s replaces %s, which has moved or is gone, so correct %s: %v", ours, name, replacedList, err)
			} else if got != want && !*accept {
				t.Errorf("whatsmeow has changed %s. Check whether %s needs the same change:\n"+
					"go mod download %s && git diff --no-index -W \"$(go env GOMODCACHE)/%[3]s/%s\" %q", name, ours, reviewed, file, path)
			}
			lines[i] = strings.Replace(line, want, got, 1)
		default:
			t.Errorf("%s:%d: want a hash, whatsmeow's file, a function and our file", replacedList, i+1)
		}
	}

	if t.Failed() {
		t.Logf("Afterwards, run: go test ./bench/repository -run %s -accept", t.Name())
	} else if *accept {
		if err := os.WriteFile(replacedList, []byte(strings.Join(lines, "\n")), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// make bump runs the tests that the guide names, and wouldn't notice that one has been renamed.
func TestNamedWhatsmeowGuardsExist(t *testing.T) {
	_, guide, _ := strings.Cut(readText(t, top+"/.github/CONTRIBUTING.md"), "\n## Upgrading whatsmeow\n")
	guide, _, _ = strings.Cut(guide, "\n## ")
	names := regexp.MustCompile(`Test[A-Z]\w+`).FindAllString(guide, -1)
	if len(names) == 0 {
		t.Fatal(`CONTRIBUTING.md names no tests under "Upgrading whatsmeow"`)
	}

	var tests strings.Builder
	for _, path := range repoFiles(t, "_test.go") {
		if strings.HasPrefix(path, top+"/node/") {
			tests.WriteString(readText(t, path))
		}
	}
	for _, name := range names {
		if !strings.Contains(tests.String(), "\nfunc "+name+"(") {
			t.Errorf("CONTRIBUTING.md names the guard %s, which is not a test under node", name)
		}
	}
}

func TestFunctionHashCoversCodeAndConstantsOnly(t *testing.T) {
	const source = "package p\nconst query = `SELECT a`\nconst other = 1\n// old\nfunc f() {\nrun(query) // old\nstop()\n}"
	hash := func(source string) string {
		path := filepath.Join(t.TempDir(), "p.go")
		if err := os.WriteFile(path, []byte(source), 0o600); err != nil {
			t.Fatal(err)
		}
		sum, err := hashFunction(path, "f")
		if err != nil {
			t.Fatal(err)
		}
		return sum
	}

	for word, matters := range map[string]bool{"stop": true, "SELECT": true, "old": false, "other": false} {
		if changed := hash(strings.ReplaceAll(source, word, "x")) != hash(source); changed != matters {
			t.Errorf("replacing %q changes the hash: %v, want %v", word, changed, matters)
		}
	}
}

// pinnedWhatsmeow returns the version of whatsmeow that go.mod selects, and the directory of its source.
func pinnedWhatsmeow(t *testing.T) (version, dir string) {
	t.Helper()
	readText(t, top+"/go.mod") // Go's test cache doesn't see what the child process reads

	list := exec.Command("go", "list", "-find", "-f", "{{.Module.Version}} {{.Dir}}", whatsmeowModule)
	list.Stderr = t.Output()
	out, err := list.Output()
	if err != nil {
		t.Fatal("locating whatsmeow:", err)
	}
	version, dir, _ = strings.Cut(strings.TrimSpace(string(out)), " ")
	return version, dir
}

// hashFunction hashes a function or method, with the constants and variables of its file that it names, such as SQL statements.
// It ignores comments and white space.
func hashFunction(path, name string) (string, error) {
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, path, nil, parser.SkipObjectResolution)
	if err != nil {
		return "", err
	}

	var function *ast.FuncDecl
	values := make(map[string]ast.Node)
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Name.Name == name {
				function = n
			}
			return false
		case *ast.ValueSpec:
			for _, id := range n.Names {
				values[id.Name] = n
			}
		}
		return true
	})
	if function == nil {
		return "", fmt.Errorf("%s has no such function", path)
	}

	parts := []ast.Node{function}
	for n := range ast.Preorder(function) {
		if id, ok := n.(*ast.Ident); ok && values[id.Name] != nil {
			parts = append(parts, values[id.Name])
		}
	}

	var code strings.Builder
	for _, part := range parts {
		if err := printer.Fprint(&code, positions, part); err != nil {
			return "", err
		}
	}
	sum := sha256.Sum256([]byte(strings.Join(strings.Fields(code.String()), " ")))
	return fmt.Sprintf("%x", sum[:4]), nil
}

func readText(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
