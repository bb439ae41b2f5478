package manual

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"strings"
	"sync"
)

// searchIndex returns the text of all pages as compressed JSON, for the search in console/docs/search.js.
var searchIndex = sync.OnceValue(func() []byte {
	type entry struct {
		URL      string    `json:"url"`
		Sections []section `json:"sections"`
	}

	var entries []entry
	for _, b := range books {
		for _, page := range b.pages()[1:] { // a book's index would match every search
			entries = append(entries, entry{page.browserURL(), parse(page.read()).sections})
		}
	}

	var out bytes.Buffer
	compressor := gzip.NewWriter(&out)
	_ = json.NewEncoder(compressor).Encode(entries) // writing strings to memory can't fail
	_ = compressor.Close()
	return bytes.Clone(out.Bytes())
})

const listIntroduction = `# session-manager

> A self-hosted WhatsApp gateway for many accounts, with one HTTP API. The header X-Cliente-Id selects the account. Send every message with
> an Idempotency-Key, and retry with the same key.

Links are relative to this file. The OpenAPI document is at openapi.yaml, and needs an API key if the node has keys.
`

// List returns /llms.txt, which lists the plain text of every page with its first sentence.
var List = sync.OnceValue(func() []byte {
	out := []byte(listIntroduction)
	for _, b := range books {
		out = fmt.Appendf(out, "\n## %s\n\n", b.title)

		for _, page := range b.pages() {
			d := parse(page.read())
			paragraph, _, _ := strings.Cut(d.sections[0].Text, "\n")
			sentence, _, _ := strings.Cut(paragraph, ". ")

			line := fmt.Sprintf("- [%s](%s): %s", d.title(), page.plainURL(), sentence)
			out = fmt.Appendln(out, strings.TrimRight(line, ".: "))
		}
	}
	return out
})
