package manual

import (
	"path"
	"strings"
)

// group is a section of a book's index, as the sidebar shows it.
type group struct {
	Title  string
	IsOpen bool
	Links  []link
}

type link struct {
	Text, URL string
	IsCurrent bool
}

// sidebar lists the pages that the index of the current page's book links to. It opens the first group, and that of the current page.
func sidebar(current file, root string) []group {
	index := file{current.book, "README.md"}

	var groups []group
	for _, section := range strings.Split(string(index.read()), "\n## ")[1:] {
		title, body, _ := strings.Cut(section, "\n")
		g := group{Title: title, IsOpen: len(groups) == 0}

		for _, match := range relativeLink.FindAllStringSubmatch(body, -1) {
			if url, ok := locate(path.Join(index.book.dir, match[2]), file.browserURL); ok {
				isCurrent := url+match[3] == current.browserURL()
				g.Links = append(g.Links, link{match[1], root + url + match[3], isCurrent})
				g.IsOpen = g.IsOpen || isCurrent
			}
		}
		groups = append(groups, g)
	}
	return groups
}
