package store_test

import (
	"slices"
	"strings"
	"testing"

	"session-manager/node/store/schema"
	"session-manager/node/store/storetest"
)

// impersonalColumns are the text columns that never hold a person's address. The account's own address doesn't count.
var impersonalColumns = map[string]string{
	"account_keys":      "master",
	"birth":             "uuid system_id backup file_id web_version table_id admin_key",
	"clientes":          "jid restriction_reason desired chats_limited_jid last_device",
	"collections":       "name",
	"crashes":           "incarnation node cause",
	"encryption":        "mode master",
	"fences":            "node incarnation former_node former_incarnation",
	"former_links":      "link",
	"gaps":              "device state",
	"history_imports":   "state",
	"key_holders":       "node incarnation masters",
	"link_tokens":       "hash request salt api_key business_name return_url",
	"message_counts":    "last_error",
	"nodes":             "name incarnation",
	"notes":             "incarnation node",
	"outbox_item_files": "item sha256",
	"portings":          "jid stage place run",
	"probes":            "incarnation",
	"states":            "incarnation snapshot",
	"webhook_holds":     "webhook",
	"webhook_cursors":   "webhook",

	"whatsmeow_app_state_version": "name",
	"whatsmeow_device":            "lid platform business_name push_name companion_meta_nonce",

	"usage_placeholders": "message_id",
}

// TestTablesWithAddressesDeclareAPerson suspects every text column, because a column's name doesn't show whether it holds an address.
func TestTablesWithAddressesDeclareAPerson(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	for _, table := range schema.Tables {
		if table.Person != schema.None && table.Person != (schema.Fate{}) {
			continue
		}

		query := "SELECT name FROM pragma_table_info('" + table.Name + "') " +
			"WHERE type LIKE 'text' OR type LIKE '%char%' OR type LIKE 'json%'"
		for _, column := range storetest.Column(t, s, query) {
			if column != table.Device && !slices.Contains(strings.Fields(impersonalColumns[table.Name]), column) {
				t.Errorf("If %s.%s can hold a person's address, declare the table's Person in node/store/schema/tables.go. "+
					"Otherwise add the column to impersonalColumns.", table.Name, column)
			}
		}
	}
}
