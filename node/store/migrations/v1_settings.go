package migrations

import (
	"context"
	"encoding/json"

	"go.mau.fi/util/dbutil"

	"session-manager/node/store/database"
)

// object is a stored JSON object. Migrations don't use the product's types, which change after the migration has landed.
type object map[string]json.RawMessage

// merge adds the fields of a struct to o.
func (o object) merge(fields any) error {
	text, err := json.Marshal(fields)
	if err != nil {
		return err
	}
	return json.Unmarshal(text, &o)
}

// oldSettings is a row of the table settings in schema 42. The exported fields had their own columns, because older nodes would have
// dropped them from the JSON.
type oldSettings struct {
	cliente int64
	text    []byte

	Online          bool            `json:"online,omitempty"`
	Watched         string          `json:"watched,omitempty"`
	LinkPreviews    bool            `json:"link_previews,omitempty"`
	PauseBotMinutes int             `json:"pause_bot_minutes,omitempty"`
	Rules           json.RawMessage `json:"sending_rules"`
}

// convertSettings moves those columns into the JSON. A sealed proxy is a field of that JSON, and stays as it is.
func convertSettings(ctx context.Context, db *database.Client) error {
	rows, err := db.Query(ctx, `SELECT cliente, settings, online, watched, link_previews, pause_bot_minutes, sending_rules FROM settings
		WHERE online OR watched <> '' OR link_previews OR pause_bot_minutes <> 0 OR sending_rules <> '{}'`)
	all, err := dbutil.ConvertRowFn[oldSettings](func(row dbutil.Scannable) (s oldSettings, err error) {
		err = row.Scan(&s.cliente, &s.text, &s.Online, &s.Watched, &s.LinkPreviews, &s.PauseBotMinutes, (*[]byte)(&s.Rules))
		return s, err
	}).NewRowIter(rows, err).AsList()
	if err != nil {
		return err
	}

	for _, s := range all {
		text, err := s.convert()
		if err != nil {
			// The account stays stopped, as it was. Without its sending rules, it could write to people who don't want that.
			db.Logger.Warn("an account's settings are damaged, and stay unreadable", "cliente", s.cliente, "err", err)
			text = append(s.text, s.Rules...)
		}
		if _, err := db.Exec(ctx, "UPDATE settings SET settings = $2 WHERE cliente = $1", s.cliente, string(text)); err != nil {
			return err
		}
	}
	return nil
}

func (s oldSettings) convert() ([]byte, error) {
	var settings object
	if err := json.Unmarshal(s.text, &settings); err != nil {
		return nil, err
	}
	if err := settings.merge(s); err != nil {
		return nil, err
	}
	return json.Marshal(settings)
}
