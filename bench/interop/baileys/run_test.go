package baileys

import (
	"os"
	"strings"
	"testing"
)

// Baileys copies its signature check when it is loaded, so strict.mjs must patch the check first.
func TestStrictnessIsLoadedFirst(t *testing.T) {
	raw, err := os.ReadFile("js/companion.mjs")
	if err != nil {
		t.Fatal(err)
	}
	strict, baileys := strings.Index(string(raw), "'./strict.mjs'"), strings.Index(string(raw), "'@whiskeysockets/baileys'")
	if strict < 0 || baileys < strict {
		t.Fatalf("strict.mjs is imported at offset %d and Baileys at %d; want strict.mjs first", strict, baileys)
	}
}
