package session

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"strings"
	"testing"
)

func TestEveryCommandHasAHandler(t *testing.T) {
	t.Parallel()
	unhandled := declaredCommands(t)
	for command := range handlers {
		name := command.Elem().Name()
		if !unhandled[name] {
			t.Errorf("account.%s has a handler, but is not declared in a type block as commands are", name)
		}
		delete(unhandled, name)
	}
	for name := range unhandled {
		t.Errorf("account.%s has no row in handlers", name)
	}
}

func TestUnknownCommandIsRejected(t *testing.T) {
	t.Parallel()
	for _, command := range []any{nil, new(string)} {
		if err := new(Session).Do(t.Context(), command); err == nil {
			t.Errorf("Do(%T) succeeded, want an error", command)
		}
	}
}

// declaredCommands returns the names of the commands of package account: the types that it declares in parenthesized type blocks.
func declaredCommands(t *testing.T) map[string]bool {
	t.Helper()
	paths, err := filepath.Glob("../account/*.go")
	if err != nil {
		t.Fatal(err)
	}
	names := make(map[string]bool)
	for _, path := range paths {
		if strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range file.Decls {
			if block, ok := decl.(*ast.GenDecl); ok && block.Tok == token.TYPE && block.Lparen.IsValid() {
				for _, spec := range block.Specs {
					names[spec.(*ast.TypeSpec).Name.Name] = true
				}
			}
		}
	}
	return names
}
