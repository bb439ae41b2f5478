package storetest

import (
	"fmt"
	"go/ast"
	"go/parser"
	gotoken "go/token"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"session-manager/node/store/database"
	"session-manager/node/store/schema"
)

// source is the parsed code of the store packages. Its maps are keyed by "package.name".
type source struct {
	values     map[string]ast.Expr // package-level constants and variables
	embedded   map[string]string   // the texts of embedded SQL files
	inside     map[string]bool     // identifiers that occur in a fenced transaction
	outside    map[string]bool     // identifiers that occur elsewhere
	statements []Statement
}

func readStatements() ([]Statement, error) {
	src := source{values: map[string]ast.Expr{}, embedded: map[string]string{}, inside: map[string]bool{}, outside: map[string]bool{}}
	var files []*ast.File
	var sqlFiles []string
	err := fs.WalkDir(sourceDir(), ".", func(path string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.Name() == "testdata" || path == "migrations" || path == "storetest":
			return fs.SkipDir
		case strings.HasSuffix(path, ".sql"):
			sqlFiles = append(sqlFiles, path)
		case strings.HasSuffix(path, ".go") && !strings.HasSuffix(path, "_test.go"):
			text, err := fs.ReadFile(sourceDir(), path)
			if err != nil {
				return err
			}
			file, err := parser.ParseFile(gotoken.NewFileSet(), path, text, parser.ParseComments)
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
		if !slices.ContainsFunc(src.statements, func(s Statement) bool { return s.File == path }) {
			return nil, fmt.Errorf("%s is not embedded in a variable of its own", path)
		}
	}
	for i, s := range src.statements {
		if !strings.Contains(s.Name, "#") {
			name, _, _ := strings.Cut(s.Name, "[")
			src.statements[i].InTransaction = src.inside[name] && !src.outside[name]
		}
	}
	src.derive()
	slices.SortStableFunc(src.statements, func(a, b Statement) int { return strings.Compare(a.Name, b.Name) })
	return src.statements, nil
}

// derive records the statements that package schema builds at run time.
func (src *source) derive() {
	for _, table := range schema.Tables {
		for purpose, text := range map[string]string{
			"account": table.EraseAccountSQL(),
			"device":  table.EraseDeviceSQL(),
			"person":  table.ErasePersonSQL(),
			"link":    table.RelinkSQL(schema.DeletedAtEveryLink),
			"number":  table.RelinkSQL(schema.DeletedWithNumber),
			"prune":   table.PruneSQL(),
		} {
			if text != "" {
				name := fmt.Sprintf("schema.%s[%s]", purpose, table.Name)
				src.statements = append(src.statements, Statement{Name: name, Text: text, Derived: true})
			}
		}
	}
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
				text, err := fs.ReadFile(sourceDir(), path)
				if err != nil {
					return err
				}
				src.embedded[name] = string(text)
				src.statements = append(src.statements, Statement{Name: name, Text: string(text), File: path})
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
				s.Name = fmt.Sprintf("%s%s#%d", name, decl.Name.Name, i+1)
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
						if s.Name = pkg + "." + spec.Names[i].Name; len(found) > 1 {
							s.Name += fmt.Sprintf("[%d]", j)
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
func (src *source) find(pkg string, node ast.Node, inTransaction bool) (found []Statement) {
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
			s := Statement{Text: src.eval(pkg, n.(ast.Expr)), InTransaction: inTransaction}
			if n.Pos() >= end && (s.Writes() || sqlStart.MatchString(SQLComment.ReplaceAllString(s.Text, ""))) {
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
