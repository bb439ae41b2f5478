package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/alecthomas/kong"
	"gopkg.in/yaml.v3"
)

// configFile is a YAML file of flag values. A key is either nested under its command ("serve: {start-rate: 7}") or at
// the top level ("start-rate: 7"). Unknown keys are an error.
type configFile struct {
	values map[string]configValue // scalars and lists, by key path joined with dashes
	groups []string               // the key paths of nested mappings

	ignored []error // why Resolve has left flags at their defaults
}

// load is a kong.ConfigurationLoader.
func (f *configFile) load(r io.Reader) (kong.Resolver, error) {
	var tree map[string]configValue
	if err := yaml.NewDecoder(r).Decode(&tree); err != nil && !errors.Is(err, io.EOF) {
		return nil, fmt.Errorf("--config: %w", err)
	}

	*f = configFile{values: make(map[string]configValue)}
	f.flatten(tree, "")
	return f, nil
}

func (f *configFile) flatten(tree map[string]configValue, path string) {
	for key, value := range tree {
		if value.group != nil {
			f.groups = append(f.groups, path+key)
			f.flatten(value.group, path+key+"-")
		} else {
			f.values[path+key] = value
		}
	}
}

// Resolve returns the value of a flag, or nil if the file doesn't set it.
func (f *configFile) Resolve(_ *kong.Context, parent *kong.Path, flag *kong.Flag) (any, error) {
	path := flag.Name
	for n := parent.Node(); n != nil && n.Type != kong.ApplicationNode; n = n.Parent {
		path = n.Name + "-" + path
	}

	given := f.values[path]
	if given.parsed == nil {
		given = f.values[flag.Name]
	}
	if given.parsed == nil || isCommandLineOnly(flag) {
		return nil, nil
	}

	// Releases up to 1.2 start without the unit, so an upgraded node must too. They reject such a retention, whose default could delete
	// data that the operator means to keep.
	value, err := given.as(flag.Target.Type())
	if errors.Is(err, errMissingUnit) && !strings.HasSuffix(flag.Name, "-retention") {
		f.ignored = append(f.ignored, fmt.Errorf("--%s: %w", flag.Name, err))
		return nil, nil
	}
	return value, err
}

// isCommandLineOnly reports whether flag is exempt from the environment and the file. Commands share both, so a setting for keys --file
// would otherwise make send upload the key file.
func isCommandLineOnly(flag *kong.Flag) bool { return flag.Tag.Get("env") == "-" }

// explicitFlags returns the names of the flags that are set on the command line, in the environment or in the file, even to their default
// values. Kong's Flag.Set can't tell, because it is also true when kong applies a default.
func explicitFlags(parsed *kong.Context) map[string]bool {
	names := make(map[string]bool)
	for _, element := range parsed.Path { // includes the flags from the file
		if element.Flag != nil {
			names[element.Flag.Name] = true
		}
	}
	for _, flag := range parsed.Flags() {
		for _, variable := range flag.Envs {
			if _, isSet := os.LookupEnv(variable); isSet {
				names[flag.Name] = true
			}
		}
	}
	return names
}

// Validate rejects keys that match no flag.
func (f *configFile) Validate(app *kong.Application) error {
	flags := make(map[string]bool)
	collectFlagNames(app.Node, "", flags)
	var unknown []string
	for name, value := range f.values {
		if !flags[name] && (value.parsed != nil || !anyHasPrefix(flags, name+"-")) { // an empty "serve:" is allowed
			unknown = append(unknown, name)
		}
	}
	for _, name := range f.groups {
		if flags[name] || !anyHasPrefix(flags, name+"-") {
			unknown = append(unknown, name)
		}
	}
	if len(unknown) == 0 {
		return nil
	}
	slices.Sort(unknown)
	return fmt.Errorf("--config: unknown key %s: keys are flag names without the leading dashes",
		strings.Join(unknown, ", "))
}

// collectFlagNames adds the name of every flag under n to flags, both with and without its command path.
func collectFlagNames(n *kong.Node, path string, flags map[string]bool) {
	for _, flag := range n.Flags {
		if flag.Name != "help" && flag.Name != "config" && flag.Name != "version" && !isCommandLineOnly(flag) {
			flags[flag.Name], flags[path+flag.Name] = true, true
		}
	}
	for _, child := range n.Children {
		collectFlagNames(child, path+child.Name+"-", flags)
	}
}

func anyHasPrefix(flags map[string]bool, prefix string) bool {
	for flag := range flags {
		if strings.HasPrefix(flag, prefix) {
			return true
		}
	}
	return false
}
