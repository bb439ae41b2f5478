package baileys

import (
	"cmp"
	"slices"
)

// lidSuffix marks a LID in the address of a ratchet, in Baileys and in whatsmeow.
const lidSuffix = "_1"

// signalRecord is one of whatsmeow's records of ratchets, and the files that belong to it.
type signalRecord struct {
	group   string // "": it is with one device
	address string // of the other device
	files   []string
}

// place is whose ratchet a file has.
type place struct{ group, name, device string }

// ratchets returns the records that files make. Baileys and whatsmeow look for a ratchet under its user's LID, if that is known. A file
// under the number is then an abandoned one. whatsmeow would replace the other by it, so its states follow those of the other.
func (c *conversion) ratchets(files []file, placeOf func(id string) (place, bool)) []signalRecord {
	type found struct {
		signalRecord
		isRenamed bool
	}
	var all []found
	for _, f := range files {
		p, ok := placeOf(f.id)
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
