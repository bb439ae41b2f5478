package reseal

import (
	"bytes"
	"context"
	"slices"

	"session-manager/node/store/device"
	"session-manager/node/store/schema"
	"session-manager/node/store/seal"
	"session-manager/node/store/settings"
	"session-manager/node/store/webhooks"
)

// format says how a table stores its secrets. Its functions take and return the values of columns, with nil for NULL.
type format struct {
	columns []string
	isText  bool
	// isDone reports whether a row certainly has the target form. It saves a transaction for most rows of later passes.
	isDone func(keyring *seal.Keyring, seals bool, values [][]byte) bool
	// convert returns a row's values in the form of w, and reports whether they had the other form.
	convert func(ctx context.Context, w seal.Write, values [][]byte) (converted [][]byte, changed bool, err error)
}

func formatOf(t schema.Table) format {
	if packed, ok := device.PackedKeysOf(t.Name); ok {
		return packedFormat(packed)
	}
	switch t.Name {
	case "settings":
		return jsonFormat(t, settings.Reseal)
	case "webhooks":
		return jsonFormat(t, webhooks.Reseal)
	}
	return inPlaceFormat(t)
}

// inPlaceFormat is the format of binary columns whose values are sealed as a whole.
func inPlaceFormat(t schema.Table) format {
	return format{
		columns: t.Secret,
		isDone: func(keyring *seal.Keyring, seals bool, values [][]byte) bool {
			return !slices.ContainsFunc(values, func(value []byte) bool { return value != nil && keyring.IsSealed(value) != seals })
		},
		convert: func(ctx context.Context, w seal.Write, values [][]byte) (converted [][]byte, changed bool, err error) {
			for i, column := range t.Secret {
				value, differs, err := w.Reseal(ctx, seal.Column(t.Name+"."+column), values[i])
				if err != nil {
					return nil, false, err
				}
				converted, changed = append(converted, value), changed || differs
			}
			return converted, changed, nil
		},
	}
}

// packedFormat is the format of private keys that move to the column sealed, and leave zeros behind.
func packedFormat(packed device.PackedKeys) format {
	last := len(packed.Columns)
	return format{
		columns: append(slices.Clone(packed.Columns), "sealed"),
		isDone: func(_ *seal.Keyring, seals bool, values [][]byte) bool {
			if !seals {
				return values[last] == nil
			}
			return !slices.ContainsFunc(values[:last], func(key []byte) bool { return len(bytes.Trim(key, "\x00")) > 0 })
		},
		convert: func(ctx context.Context, w seal.Write, values [][]byte) ([][]byte, bool, error) {
			keys, changed, err := packed.Reseal(ctx, w, device.StoredKeys{Columns: values[:last], Sealed: values[last]})
			return append(slices.Clone(keys.Columns), keys.Sealed), changed, err
		},
	}
}

// jsonFormat is the format of a table's only secret column if that holds JSON, whose form only the table's own package can tell.
func jsonFormat(t schema.Table, reseal func(context.Context, seal.Write, string) (string, bool, error)) format {
	return format{
		columns: t.Secret,
		isText:  true,
		isDone:  func(*seal.Keyring, bool, [][]byte) bool { return false },
		convert: func(ctx context.Context, w seal.Write, values [][]byte) ([][]byte, bool, error) {
			text, changed, err := reseal(ctx, w, string(values[0]))
			return [][]byte{[]byte(text)}, changed, err
		},
	}
}
