package call

import "strings"

// PathArgs are the values of a route's wildcards, in the order of the path.
type PathArgs []Arg

// first returns the value of the first wildcard, or "" if the route has none.
func (args PathArgs) first() string {
	if len(args) == 0 {
		return ""
	}
	return args[0].Value
}

// pattern is a route with wildcards. {name} matches one path segment, and a final {name...} matches the rest of the path.
type pattern struct {
	method    string
	prefix    string // the text before the first wildcard
	wildcards []wildcard
	*Action
}

type wildcard struct {
	name   string
	after  string // the text up to the next wildcard or the end of the path
	isRest bool
}

func newPattern(method, path string, a *Action) pattern {
	parts := strings.Split(path, "{")
	p := pattern{method: method, prefix: parts[0], Action: a}
	for _, part := range parts[1:] {
		name, after, _ := strings.Cut(part, "}")
		name, isRest := strings.CutSuffix(name, "...")
		p.wildcards = append(p.wildcards, wildcard{name, after, isRest})
	}
	return p
}

// match returns the values of the wildcards if path matches the pattern.
func (p *pattern) match(path string) (args PathArgs, ok bool) {
	if path, ok = strings.CutPrefix(path, p.prefix); !ok {
		return nil, false
	}
	for i, w := range p.wildcards {
		var value string
		if i == len(p.wildcards)-1 {
			value, ok = strings.CutSuffix(path, w.after)
		} else {
			value, path, ok = strings.Cut(path, w.after)
		}
		if !ok || !w.isRest && strings.Contains(value, "/") {
			return nil, false
		}
		args = append(args, Arg{w.name, value})
	}
	return args, true
}
