package baileys

import (
	"cmp"
	"slices"
)

// lidSuffix marks a LID in the address of a ratchet, in Baileys and in whatsmeow.
const lidSuffix = "_1"

// signalRecord identifies one of whatsmeow's Signal records, and lists the files that it is built from.
type signalRecord struct {
	group   string // "" for a session with one device
	address string // Signal address of the other device
	files   []string
}

// signalAddress is the peer that a ratchet file belongs to.
type signalAddress struct{ group, name, device string }

// signalRecords groups files into records. Baileys and whatsmeow look up a ratchet under the user's LID if that is
// known, so a file under the phone number is then stale. whatsmeow would overwrite the LID's record with it, so its
// states are appended to that record instead.
func (c *conversion) signalRecords(files []file, parseAddress func(id string) (signalAddress, bool)) []signalRecord {
	type found struct {
		signalRecord
		isRenamed bool
	}
	var all []found
	for _, f := range files {
		p, ok := parseAddress(f.id)
		if !ok {
			c.damaged(f)
			continue
		}
		lid, isRenamed := c.lids[p.name]
		if isRenamed {
			p.name = lid + lidSuffix
		}
		all = append(all, found{signalRecord{p.group, p.name + ":" + p.device, []string{f.name}}, isRenamed})
	}
	slices.SortStableFunc(all, func(a, b found) int {
		renamed := map[bool]int{true: 1}
		return cmp.Or(cmp.Compare(a.group, b.group), cmp.Compare(a.address, b.address), renamed[a.isRenamed]-renamed[b.isRenamed])
	})
	var out []signalRecord
	for _, f := range all {
		if n := len(out); n > 0 && out[n-1].group == f.group && out[n-1].address == f.address {
			out[n-1].files = append(out[n-1].files, f.files...)
		} else {
			out = append(out, f.signalRecord)
		}
	}
	return out
}
