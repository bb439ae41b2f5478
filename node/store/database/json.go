package database

import (
	"encoding/json"

	jsonpatch "github.com/evanphx/json-patch/v5"
)

// RewriteJSON returns the stored JSON object, changed so that it decodes to value. It keeps the fields that T doesn't have, at any depth,
// because a later release may have written them. They are removed only with the object that contains them.
func RewriteJSON[T any](stored []byte, value T) ([]byte, error) {
	var known T
	if err := json.Unmarshal(stored, &known); err != nil {
		return nil, err
	}

	before, err := json.Marshal(known)
	if err != nil {
		return nil, err
	}
	after, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}

	patch, err := jsonpatch.CreateMergePatch(before, after)
	if err != nil {
		return nil, err
	}
	return jsonpatch.MergePatch(stored, patch)
}
