package upload

import (
	"context"
	"fmt"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/phone"
)

// Report lists the documents that did not arrive intact and exactly once.
type Report struct {
	Missing    []string
	Duplicated []string
	Damaged    []string // can't be opened, or differ from what was sent
}

// Check compares the inboxes of the phones with the documents that should each have arrived once.
func Check(ctx context.Context, phones *control.Client, numbers []string, want []Document) (a Report, err error) {
	var all []phone.Message
	for _, number := range numbers {
		inbox, err := phones.Inbox(ctx, number)
		if err != nil {
			return a, err
		}
		all = append(all, inbox...)
	}
	return compare(all, want), nil
}

func compare(inbox []phone.Message, want []Document) (a Report) {
	files := make(map[string][]*phone.File)
	for _, m := range inbox {
		if m.File != nil {
			files[m.File.Filename] = append(files[m.File.Filename], m.File)
		}
	}
	for _, d := range want {
		found := files[d.Name]
		if len(found) == 0 {
			a.Missing = append(a.Missing, d.Name)
		}
		if len(found) > 1 {
			a.Duplicated = append(a.Duplicated, fmt.Sprintf("%s arrived %d times", d.Name, len(found)))
		}
		for _, f := range found {
			if f.SHA256 != d.SHA256 || f.Problem != "" {
				a.Damaged = append(a.Damaged, fmt.Sprintf("%s: %d bytes, SHA-256 %s, want %s; %s", d.Name, f.Size, f.SHA256, d.SHA256, f.Problem))
			}
		}
	}
	return a
}
