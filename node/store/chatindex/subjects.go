package chatindex

import (
	"context"
	_ "embed"
	"maps"
	"slices"
	"strings"

	"go.mau.fi/util/dbutil"

	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

//go:embed statements/fenced/put_subject.sql
var putSubjectSQL string

// Subject returns a group's stored subject, or "" if it has none, and whether the group is listed as a chat.
func (w *Writer) Subject(ctx context.Context, group string) (subject string, listed bool, err error) {
	stored, err := w.subjects(ctx, []string{group})
	subject, listed = stored[database.SafeKey(group)]
	return subject, listed, err
}

// PutSubjects stores subjects by group JID. It skips groups that aren't listed as chats, and writes only what has changed.
func (w *Writer) PutSubjects(ctx context.Context, subjects map[string]string) error {
	if len(subjects) == 0 {
		return nil
	}
	if err := w.catchUp(ctx); err != nil { // a group may have only messages that aren't indexed yet
		return err
	}
	stored, err := w.subjects(ctx, slices.Collect(maps.Keys(subjects)))
	if err != nil {
		return err
	}
	for group, subject := range subjects {
		group, subject = database.SafeKey(group), strings.ReplaceAll(strings.ToValidUTF8(subject, ""), "\x00", "") // as Postgres requires
		if before, listed := stored[group]; listed && before != subject {
			if _, err := w.guard.ExecChecked(ctx, putSubjectSQL, group, subject); err != nil {
				return err
			}
		}
	}
	return nil
}

// subjects returns the stored subjects of those groups that are listed as chats.
func (w *Writer) subjects(ctx context.Context, groups []string) (map[string]string, error) {
	return fence.Read(ctx, w.guard, func(ctx context.Context) (map[string]string, error) {
		rows, err := w.guard.DB.Query(database.Typed(ctx), chatsAtSQL, w.cliente(), safeKeys(groups))
		chats, err := dbutil.NewRowIterWithError(rows, scanChat, err).AsList()
		stored := make(map[string]string, len(chats))
		for _, c := range chats {
			stored[c.Chat] = c.Name
		}
		return stored, err
	})
}
