package contacts

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"time"

	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

//go:embed statements/fenced/put_form.sql
var putFormSQL string

// NumberForms stores the national forms under which one account has found phone numbers on WhatsApp.
type NumberForms struct{ guard *fence.Guard }

// NewNumberForms returns the number forms of guard's account.
func NewNumberForms(guard *fence.Guard) *NumberForms { return &NumberForms{guard: guard} }

// FormTTL is how long the known form of a number is valid. Numbers change hands.
const FormTTL = 7 * 24 * time.Hour

// formKey returns the key in number_forms for this account's lookup of a number. The key includes the account, because
// a shared row would reveal that another account has written to the number. Keys without an account, from earlier
// releases, are ignored.
func (f *NumberForms) formKey(number string) string {
	return f.guard.Hold.Cliente().String() + "/" + number
}

// KnownForm returns the national form under which the account has found a number on WhatsApp, or "" if no other form is stored.
func (f *NumberForms) KnownForm(ctx context.Context, number string) (string, error) {
	return fence.Read(ctx, f.guard, func(ctx context.Context) (known string, err error) {
		err = f.guard.DB.QueryRow(ctx, "SELECT known FROM number_forms WHERE asked = $1 AND checked_at > $2",
			f.formKey(number), database.Micros(time.Now().Add(-FormTTL))).Scan(&known)
		if errors.Is(err, sql.ErrNoRows) {
			return "", nil
		}
		return known, err
	})
}

// PutForm stores the form under which WhatsApp knows a number, and deletes expired ones.
func (f *NumberForms) PutForm(ctx context.Context, number, known string) error {
	if _, err := f.guard.ExecChecked(ctx, putFormSQL, f.formKey(number), known, database.Micros(time.Now())); err != nil {
		return err
	}
	_, err := f.guard.DB.Exec(ctx, `DELETE FROM number_forms
		WHERE checked_at < (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $1::bigint`, FormTTL.Microseconds())
	return f.guard.Fail(ctx, err)
}
