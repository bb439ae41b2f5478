package cloud

import (
	"context"
	"net/http"

	"session-manager/router/call"
)

// templateBody describes a message template.
type templateBody struct {
	ID         string      `json:"id"`
	Name       string      `json:"name"`
	Language   string      `json:"language"`
	Status     string      `json:"status"`
	Category   string      `json:"category"`
	Format     string      `json:"parameter_format"`
	Components []component `json:"components"`
}

type component struct {
	Type    string  `json:"type"`
	Text    string  `json:"text"`
	Example example `json:"example"`
}

// example has a value for each parameter. pywa rejects a template with parameters and no example.
type example struct {
	Body [][]string `json:"body_text"`
}

// summary counts templates. pywa requires all fields.
type summary struct {
	All      int  `json:"total_count"`
	Counted  int  `json:"message_template_count"`
	Limit    int  `json:"message_template_limit"`
	Complete bool `json:"are_translations_complete"`
}

// Templates handles GET /{id}/message_templates, which lists textTemplate.
func (h *Handler) Templates(_ context.Context, req *call.Request) call.Response {
	return call.JSON(http.StatusOK, struct {
		Data    []templateBody `json:"data"`
		Summary summary        `json:"summary"`
	}{[]templateBody{{
		ID: req.Cliente.String() + "1", Name: textTemplate, Language: "en", Status: "APPROVED", Category: "UTILITY", Format: "POSITIONAL",
		Components: []component{{Type: "BODY", Text: "{{1}}", Example: example{[][]string{{"hola"}}}}},
	}}, summary{All: 1, Counted: 1, Limit: 1, Complete: true}})
}
