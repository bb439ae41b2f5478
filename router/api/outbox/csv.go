package outbox

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"regexp"
	"strings"
	"unicode"

	"session-manager/node/batches"
	"session-manager/node/lib/phonenumber"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

const (
	// exportPage is the number of items that are read at a time.
	exportPage = 500
	// byteOrderMark makes Excel read a file as UTF-8.
	byteOrderMark = "\uFEFF"
)

// csvColumns names the cells that csvRow returns. Callers rely on their positions, so new ones go at the end.
var csvColumns = []string{
	"id", "to", "tag", "state", "waiting_for", "ack_name", "answered_at", "opted_out_at", "error_code", "error_message",
	"created_at", "send_at", "expires_at", "message_id", "type", "text", "filename", "phone", "name", "callback_data", "sent_at", "sent_by",
	"answer", "replaced_by",
}

func csvRow(item *itemBody) []string {
	failure := cmp.Or(item.Error, new(api.ErrorSummary))
	content := cmp.Or(item.Content, new(contentBody))
	return []string{
		item.ID, asText(item.To), asText(orEmpty(item.Tag)), string(item.State), orEmpty(item.WaitingFor), orEmpty(item.AckName),
		orEmpty(item.AnsweredAt), orEmpty(item.OptedOutAt), failure.Code, asText(failure.Message),
		item.CreatedAt, item.SendAt, item.ExpiresAt, asText(orEmpty(item.MessageID)),
		content.Type, asText(orEmpty(cmp.Or(content.Text, content.Caption))), asText(orEmpty(content.Filename)),
		asText(orEmpty(item.Phone)), asText(orEmpty(item.Name)), asText(orEmpty(item.CallbackData)), orEmpty(item.SentAt),
		asText(orEmpty(item.SentBy)), asText(orEmpty(item.Answer)), orEmpty(item.ReplacedBy),
	}
}

func orEmpty(text *string) string {
	if text == nil {
		return ""
	}
	return *text
}

// asText puts an apostrophe before a text that a spreadsheet would run as a formula, or turn into a number or a date. It does the same for
// a text that starts with one, so that a program can always remove the first.
func asText(text string) string {
	visible := phonenumber.StripInvisible(text)
	isLetter := func(r rune) bool { return unicode.IsLetter(r) && r != 'e' && r != 'E' } // 1E5 is a number
	isNumeric := strings.ContainsFunc(visible, unicode.IsDigit) && !strings.ContainsFunc(visible, isLetter)

	// Quotes don't protect a formula inside the text, because a spreadsheet that expects the other separator doesn't recognize them.
	text = innerFormula.ReplaceAllString(text, "$1'$2")
	if isNumeric || strings.HasPrefix(visible, "'") || strings.IndexAny(strings.TrimLeft(visible, `"`), "=+-@＝＋－＠") == 0 {
		return "'" + text
	}
	return text
}

// innerFormula matches a separator or line break, and the start of a formula after it.
var innerFormula = regexp.MustCompile(`([,;\t\r\n])([\pZ\p{Cf}"]*[-=+@＝＋－＠])`)

var cellEscaper = strings.NewReplacer(`"`, `""`, "\r", "", "\n", "\r\n")

// csvLine encodes a row. Unlike encoding/csv, it quotes a cell with any of the characters at which spreadsheets split, not only the file's
// own separator. Otherwise, the rest of such a cell could run as a formula.
func csvLine(cells []string, separator string) string {
	encoded := make([]string, len(cells))
	for i, cell := range cells {
		if strings.ContainsAny(cell, ",;\t\"\r\n") || cell != strings.TrimSpace(cell) {
			cell = `"` + cellEscaper.Replace(cell) + `"`
		}
		encoded[i] = cell
	}
	return strings.Join(encoded, separator) + "\r\n"
}

// export handles GET /outbox?format=csv.
func (h *handler) export(ctx context.Context, req *call.Request, stores Stores, filter batches.Filter) call.Response {
	if req.HasArg("limit") || req.HasArg("cursor") {
		return h.reject(req, rest.InvalidError("A CSV file has all matching items; omit limit and cursor"))
	}
	separator, err := rest.SeparatorArg(req)
	if err != nil {
		return h.reject(req, err)
	}

	request := *req // the file outlasts req
	var cursor string
	writePage := func(ctx context.Context, to *bytes.Buffer) (bool, error) {
		items, next, err := h.readPage(ctx, &request, stores, filter, cursor, exportPage)
		if err != nil {
			return false, err
		}
		cursor = next

		for i := range items {
			to.WriteString(csvLine(csvRow(&items[i]), separator))
		}
		return cursor != "", nil
	}

	file, err := h.exports.Start(ctx, req, "outbox.csv", byteOrderMark+csvLine(csvColumns, separator), writePage)
	if err != nil {
		return h.reject(req, err)
	}
	return call.Response{Status: http.StatusOK, Type: "text/csv; charset=utf-8", Export: file}
}
