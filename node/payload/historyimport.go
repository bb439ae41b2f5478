package payload

import "session-manager/node/account"

// HistoryImport is the payload of session.history, and the field history of an account.
type HistoryImport struct {
	State     account.HistoryState `json:"state"`
	Imported  int                  `json:"imported"`
	Skipped   int                  `json:"skipped"`
	UpdatedAt *string              `json:"updated_at"`
}

// NewHistoryImport returns the JSON form of an import.
func NewHistoryImport(h account.HistoryImport) *HistoryImport {
	p := &HistoryImport{State: h.State, Imported: h.Imported, Skipped: h.Skipped}
	if !h.UpdatedAt.IsZero() {
		p.UpdatedAt = new(Time(h.UpdatedAt))
	}
	return p
}

// JSON encodes the payload.
func (p *HistoryImport) JSON() []byte { return encode(p) }
