package main

import (
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"
	"github.com/alecthomas/kong"
)

const envPrefix = "SESSION_MANAGER"

// setByOthers matches variable names, without the prefix, that are unrelated to flags. Clients keep this service's
// address in BASE_URL or URL. Kubernetes sets the others in every container for services such as session-manager or
// session-manager-peers.
var setByOthers = regexp.MustCompile(
	`^((BASE_)?URL|(.*_)?SERVICE_(HOST|PORT(_.*)?)|(.*_)?PORT(_\d+_(TCP|UDP|SCTP)(_(ADDR|PORT|PROTO))?)?)$`)

// unknownVariables lists environment variables that start with envPrefix but match no flag.
type unknownVariables []string

func (u unknownVariables) log(log *slog.Logger) {
	if len(u) > 0 {
		log.Warn("ignoring environment variables that match no flag", "names", strings.Join(u, ", "))
	}
}

// checkEnvironment returns the unknown variables. A variable within two edits of one of the command's flags is an
// error, because it is probably a typo and the flag would silently keep its default. For flags of three or four letters
// the limit is one edit, so that HOME and PATH aren't mistaken for NAME and DATA.
func checkEnvironment(app *kong.Application, flags []*kong.Flag, environment []string) (unknown unknownVariables, err error) {
	known := flagVariables(app.Node)
	for _, variable := range environment {
		name, _, _ := strings.Cut(variable, "=")
		rest, ours := strings.CutPrefix(name, envPrefix+"_")
		if !ours || slices.Contains(known, name) || setByOthers.MatchString(rest) {
			continue
		}
		for _, flag := range flags {
			for _, candidate := range flag.Envs {
				length := len(candidate) - len(envPrefix+"_")
				if levenshtein.ComputeDistance(name, candidate) <= min(2, (length-1)/2) {
					return nil, fmt.Errorf("%s: unknown environment variable; did you mean %s?", name, candidate)
				}
			}
		}
		unknown = append(unknown, name)
	}
	return unknown, nil
}

// flagVariables returns the environment variables of the flags of a command and its subcommands.
func flagVariables(n *kong.Node) (names []string) {
	for _, flag := range n.Flags {
		names = append(names, flag.Envs...)
	}
	for _, child := range n.Children {
		names = append(names, flagVariables(child)...)
	}
	return names
}
