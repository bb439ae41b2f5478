package account

import "strings"

// OnNode adds to the reason for a failure the node on which it happened, because the cause may be that node's network. The name is part
// of the text, so it appears wherever the reason is stored, shown or logged. OnNode does nothing if either argument is empty, or the
// reason already ends with the name.
func OnNode(reason, node string) string {
	suffix := " (node: " + node + ")"
	if reason == "" || node == "" || strings.HasSuffix(reason, suffix) {
		return reason
	}
	return reason + suffix
}
