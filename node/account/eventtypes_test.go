package account

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestEveryEventConstantHasOneRow(t *testing.T) {
	paths, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	var constants []string
	for _, path := range paths {
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		for node := range ast.Preorder(file) {
			spec, ok := node.(*ast.ValueSpec)
			if !ok || len(spec.Values) == 0 || path != "eventtypes.go" && !strings.HasPrefix(spec.Names[0].Name, "Event") {
				continue
			}
			if literal, ok := spec.Values[0].(*ast.BasicLit); ok && literal.Kind == token.STRING {
				name, _ := strconv.Unquote(literal.Value) // the parser has checked it
				constants = append(constants, name)
			}
		}
	}
	slices.Sort(constants)
	if rows := slices.Sorted(slices.Values(EventNames)); !slices.Equal(rows, constants) {
		t.Errorf("EventTypes has the rows\n%v\nwant one for each constant\n%v", rows, constants)
	}
}

func TestEventTypesAreConsistent(t *testing.T) {
	for _, e := range EventTypes {
		if e.Description == "" {
			t.Errorf("%s has no description", e.Name)
		}
		if e.CloudForm == "" && (e.Wildcard&CloudWebhooks != 0 || e.FirstAck) {
			t.Errorf("%s goes to Cloud API webhooks, but has no CloudForm", e.Name)
		}
	}
}

func TestWildcardIncludesTheUsualEvents(t *testing.T) {
	for _, c := range []struct {
		name                   string
		stream, webhook, cloud bool
	}{
		{EventMessage, true, true, true},
		{EventSent, true, true, false},
		{EventCall, true, true, false},
		{EventQR, true, false, false},
		{EventPasskey, true, false, false},
		{EventPresence, false, false, false},
		{"from.newer_release", true, true, false},
	} {
		got := [3]bool{
			InStreamWildcard(c.name),
			(&Webhook{Format: FormatEvent, Events: []string{"*"}}).Subscribes(c.name),
			(&Webhook{Format: FormatCloud, Events: []string{"*"}}).Subscribes(c.name),
		}
		if want := [3]bool{c.stream, c.webhook, c.cloud}; got != want {
			t.Errorf("%s in a stream, a webhook and a Cloud API webhook: got %v, want %v", c.name, got, want)
		}
	}
}

// SQL and JavaScript can't use the constants, so the compiler doesn't catch a wrong name there.
func TestEventNamesInSQLAndTheConsoleExist(t *testing.T) {
	var families []string
	for _, name := range EventNames {
		family, _, _ := strings.Cut(name, ".")
		families = append(families, family)
	}
	dotted := `(?:` + strings.Join(families, "|") + `)\.[a-z_]+`
	for _, source := range []struct {
		dir, extension string
		lists          *regexp.Regexp // matches a list of names
		name           *regexp.Regexp // matches one name in the list
	}{
		{
			"../store", ".sql",
			regexp.MustCompile(`'` + dotted + `'|(?i:\bevent\s*(?:=|<>|!=)\s*'[^']*'|\bevent\s+(?:NOT\s+)?IN\s*\([^)]*\))`),
			regexp.MustCompile(`'([^']*)'`),
		},
		{
			"../../router/internal/console", ".js",
			regexp.MustCompile(`"(?:[a-z_.]+,)*` + dotted + `(?:,[a-z_.]+)*"`),
			regexp.MustCompile(`([a-z_.]+)`),
		},
	} {
		found := 0
		err := filepath.WalkDir(source.dir, func(path string, entry fs.DirEntry, err error) error {
			if err == nil && entry.Name() == "node_modules" {
				return fs.SkipDir
			}
			if err != nil || entry.IsDir() || filepath.Ext(path) != source.extension {
				return err
			}
			text, err := os.ReadFile(path)
			for _, list := range source.lists.FindAllString(string(text), -1) {
				for _, match := range source.name.FindAllStringSubmatch(list, -1) {
					if found++; !slices.Contains(EventNames, match[1]) && match[1] != BurstEvent {
						t.Errorf("%s names the event %q, which is not in EventTypes", path, match[1])
					}
				}
			}
			return err
		})
		if err != nil || found == 0 {
			t.Errorf("found %d event names in %s (error: %v), want some", found, source.dir, err)
		}
	}
}
