package admin

import (
	"context"
	"database/sql"
	"errors"

	"session-manager/node/store/database"
)

// WebVersions shares the version of WhatsApp Web among the nodes.
type WebVersions struct{ db *database.Client }

// NewWebVersions returns the shared version in db.
func NewWebVersions(db *database.Client) *WebVersions { return &WebVersions{db: db} }

// WebVersion returns the latest version of WhatsApp Web with which any node has logged in, or "" if none is stored.
func (v *WebVersions) WebVersion(ctx context.Context) (version string, err error) {
	err = v.db.QueryRow(ctx, "SELECT web_version FROM birth WHERE id = 1").Scan(&version)
	if errors.Is(err, sql.ErrNoRows) {
		return "", nil
	}
	return version, v.db.WrapError(err)
}

// PutWebVersion stores the version for all nodes. It is kept in the identity row, which exists before any account logs
// in (protocol rule 1).
func (v *WebVersions) PutWebVersion(ctx context.Context, version string) error {
	_, err := v.db.Exec(ctx, "UPDATE birth SET web_version = $1 WHERE id = 1", version)
	return v.db.WrapError(err)
}
