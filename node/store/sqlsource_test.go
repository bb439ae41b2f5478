package store

import (
	"fmt"
	"go/ast"
	"go/parser"
	gotoken "go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"session-manager/node/store/database"
)

// This file finds the SQL of all packages in and below this directory by reading their source. No package has to register
// its statements, so a new package or statement can't be missed by the tests that check all of them.

// statement is a SQL statement in the source code.
type statement struct {
	// name is "package.variable", "package.variable[index]" or, for the nth statement in a function, "package.Type.Method#n".
	name string
	text string // a part that is computed at run time appears as "{?}"
	file string // the embedded file, if it has one
	// inTransaction reports whether every use is within a function literal that is passed to a fenced transaction.
	inTransaction bool
}

var (
	sqlComment = regexp.MustCompile(`(?m)^--.*\n`)
	sqlStart   = regexp.MustCompile(`^\s*(SELECT|WITH|VACUUM|PRAGMA)\s`)
	sqlWrite   = regexp.MustCompile(`(?i)\b((INSERT|REPLACE|MERGE)\s+(OR\s+\w+\s+)?INTO|UPDATE\s+\S+\s+((AS\s+)?\w+\s+)?SET|DELETE\s+FROM|` +
		`TRUNCATE|(ALTER|DROP|CREATE)\s+TABLE)\s`)
)

// writes reports whether the statement changes the database.
func (s statement) writes() bool {
	return sqlWrite.MatchString(sqlComment.ReplaceAllString(s.text, ""))
}

// allStatements returns the statements of all store packages, sorted by name. It panics if the source can't be read, or if a
// SQL file isn't embedded in a variable of its own.
var allStatements = sync.OnceValue(func() []statement {
	list, err := readStatements()
	if err != nil {
		panic(err)
	}
	return list
})

// sqlOf returns the text of the statement with this name.
func sqlOf(name string) string {
	for _, s := range allStatements() {
		if s.name == name {
			return s.text
		}
	}
	panic("no statement is named " + name)
}

// source is the parsed code of the store packages. Its maps are keyed by "package.name".
type source struct {
	values     map[string]ast.Expr // package-level constants and variables
	embedded   map[string]string   // the texts of embedded SQL files
	inside     map[string]bool     // identifiers that occur in a fenced transaction
	outside    map[string]bool     // identifiers that occur elsewhere
	statements []statement
}

func readStatements() ([]statement, error) {
	src := source{values: map[string]ast.Expr{}, embedded: map[string]string{}, inside: map[string]bool{}, outside: map[string]bool{}}
	var files []*ast.File
	var sqlFiles []string
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.Name() == "testdata" || path == "migrations":
			return fs.SkipDir
		case strings.HasSuffix(path, ".sql"):
			sqlFiles = append(sqlFiles, path)
		case strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go"):
			file, err := parser.ParseFile(gotoken.NewFileSet(), path, nil, parser.ParseComments)
			if err != nil {
				return err
			}
			files = append(files, file)
			return src.declare(filepath.Dir(path), file)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	for _, file := range files {
		src.collect(file)
	}
	for _, path := range sqlFiles {
		if !slices.ContainsFunc(src.statements, func(s statement) bool { return s.file == path }) {
			return nil, fmt.Errorf("%s is not embedded in a variable of its own", path)
		}
	}
	for i, s := range src.statements {
		if !strings.Contains(s.name, "#") {
			name, _, _ := strings.Cut(s.name, "[")
			src.statements[i].inTransaction = src.inside[name] && !src.outside[name]
		}
	}
	slices.SortStableFunc(src.statements, func(a, b statement) int { return strings.Compare(a.name, b.name) })
	return src.statements, nil
}

// declare records the package-level values of a file, and reads the SQL files that it embeds.
func (src *source) declare(dir string, file *ast.File) error {
	for _, decl := range file.Decls {
		group, ok := decl.(*ast.GenDecl)
		if !ok || group.Tok != gotoken.CONST && group.Tok != gotoken.VAR {
			continue
		}
		for _, spec := range group.Specs {
			spec := spec.(*ast.ValueSpec)
			for i := range min(len(spec.Names), len(spec.Values)) {
				src.values[file.Name.Name+"."+spec.Names[i].Name] = spec.Values[i]
			}
			for _, doc := range []*ast.CommentGroup{group.Doc, spec.Doc} {
				if doc == nil {
					continue
				}
				path, ok := strings.CutPrefix(doc.List[len(doc.List)-1].Text, "//go:embed ")
				if !ok || !strings.HasSuffix(path, ".sql") {
					continue
				}
				name, path := file.Name.Name+"."+spec.Names[0].Name, filepath.Join(dir, path)
				text, err := os.ReadFile(path)
				if err != nil {
					return err
				}
				src.embedded[name] = string(text)
				src.statements = append(src.statements, statement{name: name, text: string(text), file: path})
			}
		}
	}
	return nil
}

// collect records the statements that are written out in a file.
func (src *source) collect(file *ast.File) {
	pkg := file.Name.Name
	for _, decl := range file.Decls {
		switch decl := decl.(type) {
		case *ast.FuncDecl:
			name := pkg + "."
			if decl.Recv != nil {
				name += receiverType(decl) + "."
			}
			for i, s := range src.find(pkg, decl.Body, false) {
				s.name = fmt.Sprintf("%s%s#%d", name, decl.Name.Name, i+1)
				src.statements = append(src.statements, s)
			}
		case *ast.GenDecl:
			for _, spec := range decl.Specs {
				spec, ok := spec.(*ast.ValueSpec)
				if !ok {
					continue
				}
				for i, value := range spec.Values {
					found := src.find(pkg, value, false)
					for j, s := range found {
						if s.name = pkg + "." + spec.Names[i].Name; len(found) > 1 {
							s.name += fmt.Sprintf("[%d]", j)
						}
						src.statements = append(src.statements, s)
					}
				}
			}
		}
	}
}

func receiverType(fn *ast.FuncDecl) (name string) {
	ast.Inspect(fn.Recv.List[0].Type, func(n ast.Node) bool {
		if id, ok := n.(*ast.Ident); ok && name == "" {
			name = id.Name
		}
		return true
	})
	return name
}

// find returns the statements that are written out in node, and records where its identifiers occur.
func (src *source) find(pkg string, node ast.Node, inTransaction bool) (found []statement) {
	var end gotoken.Pos // end of the last statement, whose parts aren't separate statements
	ast.Inspect(node, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.Ident:
			if inTransaction {
				src.inside[pkg+"."+n.Name] = true
			} else {
				src.outside[pkg+"."+n.Name] = true
			}
		case *ast.BasicLit, *ast.BinaryExpr, *ast.CallExpr:
			if call, ok := n.(*ast.CallExpr); ok && !inTransaction && isFencedTransaction(call) {
				for _, arg := range call.Args {
					_, isLiteral := arg.(*ast.FuncLit)
					found = append(found, src.find(pkg, arg, isLiteral)...)
				}
				return false
			}
			s := statement{text: src.eval(pkg, n.(ast.Expr)), inTransaction: inTransaction}
			if n.Pos() >= end && (s.writes() || sqlStart.MatchString(sqlComment.ReplaceAllString(s.text, ""))) {
				found, end = append(found, s), n.End()
			}
		}
		return true
	})
	return found
}

// isFencedTransaction reports whether call is one of the functions that lock the fence first.
func isFencedTransaction(call *ast.CallExpr) bool {
	if fn, ok := call.Fun.(*ast.Ident); ok {
		return fn.Name == "transactSealing"
	}
	fn, ok := call.Fun.(*ast.SelectorExpr)
	return ok && (fn.Sel.Name == "Transact" || fn.Sel.Name == "TransactRaw")
}

// eval returns the value of a string expression, as far as it is known before the program runs.
func (src *source) eval(pkg string, expr ast.Expr) string {
	switch expr := expr.(type) {
	case *ast.BasicLit:
		if text, err := strconv.Unquote(expr.Value); err == nil {
			return text
		}
	case *ast.BinaryExpr:
		if expr.Op == gotoken.ADD {
			return src.eval(pkg, expr.X) + src.eval(pkg, expr.Y)
		}
	case *ast.Ident:
		if text, ok := src.embedded[pkg+"."+expr.Name]; ok {
			return text
		}
		if value, ok := src.values[pkg+"."+expr.Name]; ok {
			return src.eval(pkg, value)
		}
	case *ast.SelectorExpr:
		if other, ok := expr.X.(*ast.Ident); ok {
			return src.eval(other.Name, expr.Sel)
		}
	case *ast.CallExpr:
		if fn, ok := expr.Fun.(*ast.SelectorExpr); ok && fn.Sel.Name == "BatchDelete" {
			return database.BatchDelete(src.eval(pkg, expr.Args[0]), src.eval(pkg, expr.Args[1]), src.eval(pkg, expr.Args[2]))
		}
	}
	return "{?}"
}
