package topostgres

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"session-manager/node/store/migrations"
	"session-manager/node/store/schema"
)

// A run that is killed while it creates the tables leaves the target at an earlier version of the schema.
func TestRunContinuesWithAnUnfinishedSchema(t *testing.T) {
	t.Parallel()
	for _, version := range []int64{1, 42} {
		f := fixtureFor(t, newFixture(t).File, databases.URL(t))
		provider, err := migrations.NewProvider(f.to, "postgres")
		f.must(err)
		_, err = provider.UpTo(t.Context(), version)
		f.must(err)

		f.run()
		f.wantEqual()
		f.wantUsable(false, true)
	}
}

func TestFormerTablesAreListed(t *testing.T) {
	files, err := filepath.Glob("../../store/migrations/*/*.sql")
	if err != nil {
		t.Fatal(err)
	}

	removal := regexp.MustCompile(`DROP TABLE (\w+)|ALTER TABLE (\w+) RENAME TO`)
	var removed []string
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range removal.FindAllStringSubmatch(string(text), -1) {
			name := cmp.Or(match[1], match[2])
			if _, isRecreated := schema.Find(name); !isRecreated {
				removed = append(removed, name)
			}
		}
	}

	if !slices.Equal(formerTables, removed) {
		t.Errorf("formerTables is %q, but the migrations remove %q", formerTables, removed)
	}
}
