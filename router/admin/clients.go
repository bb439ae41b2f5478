package admin

import (
	"session-manager/router/call"
	"session-manager/router/clients"
	"session-manager/router/internal/console"
)

// clientRoutes returns the row that serves the API clients. It needs no key.
func clientRoutes() []call.Action {
	return []call.Action{{Name: "page", Route: "GET /clients/{file}", Account: call.NoAccount, Local: Assets(clientFile)}}
}

func clientFile(name string) (console.File, bool) {
	source, err := clients.Files.ReadFile(name)
	return console.File{Type: "text/plain; charset=utf-8", Body: source}, err == nil
}
