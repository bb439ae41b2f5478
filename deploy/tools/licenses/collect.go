package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/licensecheck"
)

// dependency is a module that is linked into the binaries, a JavaScript library that they embed, or Go itself.
type dependency struct {
	name, version string
	licenses      []string // SPDX identifiers, sorted
	notices       []string // full texts of the license and notice files
}

// goPackage holds the fields of go list's output that collect uses.
type goPackage struct {
	Dir      string
	Standard bool
	Module   *struct {
		Path, Version, Dir string
		Main               bool
	}
}

// collect returns the dependencies of packages, sorted by name. It reads the notices in the directory of each linked
// package and in its parents, up to the module root.
func collect(packages ...string) ([]dependency, error) {
	command := exec.Command("go", append([]string{"list", "-deps", "-json=Dir,Standard,Module"}, packages...)...)
	command.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH=amd64") // match the release build
	command.Stderr = os.Stderr
	out, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	byName := map[string]*dependency{}
	seen := map[string]bool{} // directories already read
	for decoder := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p goPackage
		if err := decoder.Decode(&p); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, err
		}
		if p.Standard || p.Module == nil || p.Module.Main {
			continue
		}
		dep := byName[p.Module.Path]
		if dep == nil {
			dep = &dependency{name: p.Module.Path, version: p.Module.Version}
			byName[p.Module.Path] = dep
		}
		for dir := p.Dir; !seen[dir]; dir = filepath.Dir(dir) {
			seen[dir] = true
			if err := dep.read(dir); err != nil {
				return nil, err
			}
			if dir == p.Module.Dir {
				break
			}
		}
	}
	golang := &dependency{name: "Go, its runtime and standard library"}
	if err := golang.read(goroot()); err != nil {
		return nil, err
	}
	deps, err := consoleLibraries()
	if err != nil {
		return nil, err
	}
	deps = append(deps, *golang)
	for _, dep := range byName {
		deps = append(deps, *dep)
	}
	slices.SortFunc(deps, func(a, b dependency) int { return strings.Compare(a.name, b.name) })
	return deps, nil
}

// consoleLibraries returns the JavaScript libraries that the console embeds. Each has the files NAME.LICENSE and NAME.js, whose first
// line is a comment that starts with the name and the version.
func consoleLibraries() ([]dependency, error) {
	files, err := filepath.Glob("router/internal/console/thirdparty/*.LICENSE")
	if err != nil {
		return nil, err
	}
	var deps []dependency
	for _, file := range files {
		script := strings.TrimSuffix(file, ".LICENSE") + ".js"
		source, err := os.ReadFile(script)
		if err != nil {
			return nil, err
		}
		var name, version string
		if _, err := fmt.Sscanf(string(source), "// %s %s", &name, &version); err != nil {
			return nil, fmt.Errorf("reading the version in %s: %w", script, err)
		}
		dep := dependency{name: "npmjs.com/package/" + strings.ToLower(name), version: strings.TrimSuffix(version, ",")}
		if err := dep.readNotice(file); err != nil {
			return nil, err
		}
		deps = append(deps, dep)
	}
	return deps, nil
}

func goroot() string {
	out, err := exec.Command("go", "env", "GOROOT").Output()
	if err != nil {
		return ""
	}
	return strings.TrimSpace(string(out))
}

// noticePrefixes are the lowercase name prefixes of license and notice files.
var noticePrefixes = []string{"license", "licence", "copying", "notice", "copyright", "patents", "unlicense"}

// read adds the notices in dir and the licenses that they contain.
func (p *dependency) read(dir string) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		name := strings.ToLower(e.Name())
		hasPrefix := func(prefix string) bool { return strings.HasPrefix(name, prefix) }
		if e.IsDir() || !slices.ContainsFunc(noticePrefixes, hasPrefix) || strings.HasSuffix(name, ".go") {
			continue
		}
		if err := p.readNotice(filepath.Join(dir, e.Name())); err != nil {
			return err
		}
	}
	return nil
}

// readNotice adds one notice and the licenses that it contains.
func (p *dependency) readNotice(file string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	for _, match := range licensecheck.Scan(text).Match {
		if !match.IsURL && !slices.Contains(p.licenses, match.ID) {
			p.licenses = append(p.licenses, match.ID)
		}
	}
	slices.Sort(p.licenses)
	p.notices = append(p.notices, strings.TrimSpace(strings.ReplaceAll(string(text), "\r\n", "\n")))
	return nil
}
