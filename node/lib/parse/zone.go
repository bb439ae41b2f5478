package parse

import (
	"regexp"
	"strings"
	"sync"
	"time"
	_ "time/tzdata" // the container image has no zone files
)

// Zone parses the name of an IANA time zone, in any case. The location has the official name.
func Zone(name string) (*time.Location, bool) {
	name = strings.TrimSpace(name)
	if zone, ok := loadZone(name); ok {
		return zone, true
	}

	// Package time can't list the zones, so restore the capitals.
	if zone, ok := loadZone(zoneWord.ReplaceAllStringFunc(name, capitalize)); ok {
		return zone, true
	}
	return loadZone(strings.ToUpper(name))
}

var zoneWord = regexp.MustCompile(`[A-Za-z]+`)

// irregularWords are the words in names of zones that don't simply start with a capital.
var irregularWords = strings.Fields(`au es of ACT GB GMT IN LHI NSW UCT US UTC BajaNorte BajaSur ComodRivadavia DeNoronha DumontDUrville
	EasterIsland McMurdo`)

func capitalize(word string) string {
	for _, irregular := range irregularWords {
		if strings.EqualFold(word, irregular) {
			return irregular
		}
	}
	return strings.ToUpper(word[:1]) + strings.ToLower(word[1:])
}

// zoneName excludes the files that only some hosts have in their zone directory, such as "localtime" and "right/UTC". Every node must
// read a name in the same way.
var zoneName = regexp.MustCompile(`^[A-Z][\w+-]*(/[A-Z][\w+-]*)*$`)

// zones caches a *time.Location by name, because time.LoadLocation reads a file on every call. It holds only zones that exist.
var zones sync.Map

func loadZone(name string) (*time.Location, bool) {
	if zone, ok := zones.Load(name); ok {
		return zone.(*time.Location), true
	}
	if name == "Local" || !zoneName.MatchString(name) {
		return nil, false
	}
	zone, err := time.LoadLocation(name)
	if err != nil {
		return nil, false
	}
	zones.Store(name, zone)
	return zone, true
}
