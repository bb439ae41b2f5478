package server

import (
	"encoding/json"
	"errors"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/stanza"
)

// mexHandler handles one GraphQL query of the w:mex namespace, with Server.mu held. It returns the response's data, such as
// {"xwa2_newsletter": …}. If the data has the key mexErrors, its value becomes the response's errors.
type mexHandler func(s *Server, d *device, variables json.RawMessage) (data map[string]any, err *iqError)

// mexErrors is the key under which a mexHandler returns GraphQL errors.
const mexErrors = "errors"

// mexQueries holds each feature's table from query ID to handler.
var mexQueries = []map[string]mexHandler{
	limitQueries,
	aboutQueries,
	channelQueries,
}

// handleMex handles a GraphQL query. It returns 400 for an unknown or retired ID or a missing variable.
func (s *Server) handleMex(d *device, query *node) ([]node, *iqError) {
	var request struct{ Variables json.RawMessage }
	if err := json.Unmarshal(stanza.Bytes(query), &request); err != nil {
		return nil, badRequest(err)
	}
	id := stanza.Text(query, "query_id")
	handler := findMexHandler(id)
	if handler == nil {
		return nil, badRequest(errors.New("unknown query"))
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if retired := s.faults.Find(fault.Retired, d.account.Number); retired != nil && retired.Tag == id {
		return nil, badRequest(errors.New("retired query"))
	}
	data, err := handler(s, d, request.Variables)
	if err != nil {
		return nil, err
	}
	response := map[string]any{"data": data}
	if failures, ok := data[mexErrors]; ok {
		response["errors"] = failures
		delete(data, mexErrors)
	}
	result, _ := json.Marshal(response) // handlers return only types that can be encoded
	return []node{{Tag: "result", Content: result}}, nil
}

func findMexHandler(id string) mexHandler {
	for _, table := range mexQueries {
		if handler := table[id]; handler != nil {
			return handler
		}
	}
	return nil
}

// mexFailure returns the data of a query that is well-formed but fails: a null field, and a GraphQL error beside it.
func mexFailure(field string, code int, message string) map[string]any {
	return map[string]any{field: nil, mexErrors: []map[string]any{{
		"message": message, "path": []string{field},
		"extensions": map[string]any{"error_code": code, "is_retryable": false, "severity": "CRITICAL"},
	}}}
}
