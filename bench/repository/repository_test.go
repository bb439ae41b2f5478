package repository_test

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const top = "../.."

// repoFiles returns the paths of the repository's files that end in suffix, except generated and downloaded ones.
func repoFiles(t *testing.T, suffix string) []string {
	t.Helper()
	var found []string
	err := filepath.WalkDir(top, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() {
			switch entry.Name() {
			case ".git", "bin", "data", "out", "node_modules", "testdata":
				return fs.SkipDir
			}
			return nil
		}
		if strings.HasSuffix(path, suffix) {
			found = append(found, path)
		}
		return nil
	})
	if err != nil || len(found) == 0 {
		t.Fatalf("no *%s below %s: %v", suffix, top, err)
	}
	return found
}

func TestPackagesHaveDocComments(t *testing.T) {
	docs := make(map[string]string)
	for _, path := range repoFiles(t, ".go") {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.PackageClauseOnly|parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		docs[filepath.Dir(path)] += file.Doc.Text()
	}
	for dir, doc := range docs {
		if len(doc) < 40 {
			t.Errorf("%s: the package comment %q is too short to explain the package", strings.TrimPrefix(dir, top+"/"), doc)
		}
	}
}

// Every rule of the ownership protocol that a comment cites must exist in node/DESIGN.md.
func TestCitedRulesExist(t *testing.T) {
	design, err := os.ReadFile(top + "/node/DESIGN.md")
	if err != nil {
		t.Fatal(err)
	}
	// Parsing and regular expressions are slow, so skip text that can't match.
	mentionsRule := func(text string) bool { return strings.Contains(text, "ule ") || strings.Contains(text, "ules ") }
	cited := regexp.MustCompile(`\b[Rr]ules? (\d+[a-d]?)`)
	defined := make(map[string]bool)
	for _, m := range regexp.MustCompile(`(?m)^#+ Rule (\d+[a-d]?)\.`).FindAllSubmatch(design, -1) {
		defined[string(m[1])] = true
	}
	for _, path := range repoFiles(t, ".go") {
		source, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if !mentionsRule(string(source)) {
			continue
		}
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, path, source, parser.ParseComments)
		if err != nil {
			t.Fatal(err)
		}
		for _, comment := range allComments(file) {
			if !mentionsRule(comment.Text) {
				continue
			}
			for _, rule := range cited.FindAllStringSubmatch(comment.Text, -1) {
				if !defined[rule[1]] {
					t.Errorf("%s cites %s, which node/DESIGN.md does not have", fset.Position(comment.Pos()), rule[0])
				}
			}
		}
	}
}

// Each rule's section in node/DESIGN.md must name at least one test of that rule, along with the file that contains the
// test.
func TestRulesHaveTests(t *testing.T) {
	design, err := os.ReadFile(top + "/node/DESIGN.md")
	if err != nil {
		t.Fatal(err)
	}
	testFiles := make(map[string]string) // test name to file
	for _, path := range repoFiles(t, "_test.go") {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.Contains(text, []byte("func TestRule")) {
			continue
		}
		for _, m := range regexp.MustCompile(`(?m)^func (TestRule\d\w*)\(`).FindAllSubmatch(text, -1) {
			testFiles[string(m[1])] = strings.TrimPrefix(path, top+"/")
		}
	}
	rules := 0
	for _, section := range regexp.MustCompile(`(?m)^#+ `).Split(string(design), -1) {
		rule := regexp.MustCompile(`^Rule (\d+[a-d]?)\.`).FindStringSubmatch(section)
		if rule == nil {
			continue
		}
		rules++
		named := regexp.MustCompile("`(TestRule"+rule[1]+"[A-Z]\\w*)`").FindAllStringSubmatch(section, -1)
		if len(named) == 0 {
			t.Errorf("rule %s names no test TestRule%s…", rule[1], rule[1])
		}
		for _, m := range named {
			if file := testFiles[m[1]]; file == "" || !strings.Contains(section, "`"+file+"`") {
				t.Errorf("rule %s names %s, which is in %q", rule[1], m[1], file)
			}
		}
	}
	if rules < 14 {
		t.Errorf("found only %d rules", rules)
	}
}

func allComments(file *ast.File) []*ast.Comment {
	var all []*ast.Comment
	for _, group := range file.Comments {
		all = append(all, group.List...)
	}
	return all
}

// Links between documents, and source paths that documents mention, must exist.
func TestDocumentLinksResolve(t *testing.T) {
	link := regexp.MustCompile(`\]\(([^)#: ]*)(?:#([^) ]*))?\)`)
	named := regexp.MustCompile("`((?:node|router|ring|cmd|bench|deploy)/[A-Za-z0-9_./-]+)`")
	for _, path := range repoFiles(t, ".md") {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range link.FindAllStringSubmatch(string(text), -1) {
			if filepath.Join(filepath.Dir(path), m[1]) == filepath.Join(top, "../../releases") {
				continue // a page of the hosting site, outside the repository
			}
			target := filepath.Join(filepath.Dir(path), m[1])
			if m[1] == "" {
				target = path
			}
			content, err := os.ReadFile(target)
			if info, _ := os.Stat(target); info != nil && info.IsDir() && m[2] == "" {
				continue
			}
			if err != nil {
				t.Errorf("%s links to %s: %v", path, m[1], err)
			} else if m[2] != "" && !hasHeading(string(content), m[2]) {
				t.Errorf("%s links to the missing heading %s#%s", path, m[1], m[2])
			}
		}
		for _, m := range named.FindAllStringSubmatch(string(text), -1) {
			if strings.HasPrefix(m[1], "bench/out") || strings.HasPrefix(m[1], "deploy/secrets") {
				continue // generated on demand
			}
			if _, err := os.Stat(filepath.Join(top, m[1])); err != nil {
				t.Errorf("%s mentions %s, which does not exist", path, m[1])
			}
		}
	}
}

// hasHeading reports whether a Markdown text has a heading for which common renderers generate the given anchor.
func hasHeading(text, anchor string) bool {
	dropped := regexp.MustCompile(`[^\p{L}\p{N} _-]`)
	for _, line := range strings.Split(text, "\n") {
		heading := strings.TrimSpace(strings.TrimLeft(line, "#"))
		if strings.HasPrefix(line, "#") && strings.ReplaceAll(dropped.ReplaceAllString(strings.ToLower(heading), ""), " ", "-") == anchor {
			return true
		}
	}
	return false
}
