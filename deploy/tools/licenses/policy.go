package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
)

// allowed lists the licenses that are compatible with GPL-3.0 and whose conditions the binaries meet by including the
// notices.
var allowed = []string{"Apache-2.0", "BSD-2-Clause", "BSD-3-Clause", "BlueOak-1.0.0", "CC0-1.0", "GooglePatentsFile", "ISC", "MIT",
	"MIT-0", "MPL-2.0", "Unlicense", "Zlib", "0BSD"}

// exceptions lists the reviewed modules with stricter licenses, which apply to the binaries as a whole.
var exceptions = map[string][]string{"go.mau.fi/libsignal": {"GPL-3.0", "GPL-3.0-or-later"}}

// checkLicenses returns an error for each dependency whose license is unrecognized or not allowed.
func checkLicenses(deps []dependency) error {
	var errs []error
	for _, p := range deps {
		if len(p.licenses) == 0 {
			errs = append(errs, fmt.Errorf("%s %s has no recognized license", p.name, p.version))
		}
		for _, license := range p.licenses {
			if !slices.Contains(allowed, license) && !slices.Contains(exceptions[p.name], license) {
				errs = append(errs, fmt.Errorf("%s %s is under %s, which is not allowed in deploy/tools/licenses/policy.go",
					p.name, p.version, license))
			}
		}
	}
	return errors.Join(errs...)
}

// render returns the contents of licenses.txt: a table of all dependencies, then each distinct notice with the
// dependencies that it covers.
func render(deps []dependency) string {
	var b strings.Builder
	b.WriteString("session-manager and whatsapp-emulator are made of the following. Their own sources are under the Apache License 2.0. " +
		"Each\n" +
		"binary as a whole is under the GNU General Public License 3.0, since it links go.mau.fi/libsignal; go.mau.fi/whatsmeow and others\n" +
		"are under the Mozilla Public License 2.0. The sources of each part are those of the package and the version named here.\n\n")
	users := map[string][]string{} // dependency names by notice text
	var texts []string
	for _, p := range deps {
		fmt.Fprintf(&b, "%-60s %-40s %s\n", p.name, p.version, strings.Join(p.licenses, ", "))
		for _, text := range p.notices {
			if users[text] == nil {
				texts = append(texts, text)
			}
			if !slices.Contains(users[text], p.name) {
				users[text] = append(users[text], p.name)
			}
		}
	}
	for _, text := range texts {
		fmt.Fprintf(&b, "\n%s\n%s\n\n%s\n", strings.Repeat("=", 100), strings.Join(users[text], "\n"), text)
	}
	return b.String()
}
