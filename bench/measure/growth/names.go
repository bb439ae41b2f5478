package growth

import "strings"

// reportPrefixes maps the start of a fault scenario's figure name to its wording in the report. No key is a prefix of
// another.
var reportPrefixes = map[string]string{
	"READY elsewhere":                       "time to READY on another node,",
	"login elsewhere":                       "time to login on another node,",
	"gap ":                                  "downtime per account, ",
	"gaps in other nodes' connections":      "disconnections of accounts on other nodes",
	"gaps in unmoved accounts' connections": "disconnections of unmoved accounts",
	"share deviation from an even split":    "new node's deviation from an even share of accounts",
	"share rebalanced after":                "time to rebalance",
	"send wait":                             "send latency",
	"doubled":                               "duplicated messages",
	"sent in all":                           "total upload size",
	"under way":                             "uploads in flight",
	"types":                                 "message types",
}

// reportName returns the name under which the report shows a figure of a fault scenario.
func reportName(scenario, figure string) string {
	for from, to := range reportPrefixes {
		if rest, ok := strings.CutPrefix(figure, from); ok {
			return scenario + ": " + to + rest
		}
	}
	return scenario + ": " + figure
}
