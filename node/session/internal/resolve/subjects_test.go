package resolve

import (
	"context"
	"maps"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"
)

// subjectMap is a SubjectStore in which every group is listed.
type subjectMap map[string]string

func (m subjectMap) Subject(_ context.Context, group string) (string, bool, error) {
	return m[group], true, nil
}

func (m subjectMap) PutSubjects(_ context.Context, subjects map[string]string) error {
	maps.Copy(m, subjects)
	return nil
}

// A list of groups or a chunk of history can arrive after a rename that it doesn't include.
func TestOlderSubjectDoesNotReplaceANewerOne(t *testing.T) {
	t.Parallel()
	stored, group := subjectMap{}, types.NewJID("120363000000000001", types.GroupServer)
	s := NewSubjects(nil, stored)
	if !s.HandleChange(t.Context(), group, "renamed") {
		t.Fatal("the rename wasn't stored")
	}
	for _, c := range []struct {
		asOf time.Time
		want string
	}{{time.Time{}, "renamed"}, {time.Now(), "listed"}} {
		if err := s.Save(t.Context(), map[string]string{group.String(): "listed"}, c.asOf); err != nil || stored[group.String()] != c.want {
			t.Errorf("as of %v: got %q, %v, want %q", c.asOf, stored[group.String()], err, c.want)
		}
	}
}
