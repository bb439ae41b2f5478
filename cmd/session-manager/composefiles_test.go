package main

import (
	"slices"
	"strings"
	"testing"

	"session-manager/bench/testkit/docgen"
)

// Compose passes a variable from .env only if the service names it, so both files must name the variable of every flag.
func TestComposeFilesListEverySetting(t *testing.T) {
	// A file sets these flags itself, or relies on their defaults. In the cluster, names and addresses must differ between nodes.
	reserved := map[string]string{
		"deploy/compose-single.yml": "listen data store etcd node-name admin-key-file",
		"docker-compose.yml": `listen data store etcd node-name peer-listen peer-advertise gossip-listen gossip-advertise
			etcd-ca-file etcd-cert-file etcd-key-file peer-tls-ca-file peer-tls-cert-file peer-tls-key-file
			cluster-secret-file api-keys-file whatsapp-endpoint whatsapp-root-key`,
	}

	for file, names := range reserved {
		lines := []string{"GOGC:", "GOMEMLIMIT:"}
		for _, command := range subcommands(commandModel(t)) {
			for _, flag := range command.Flags {
				if commandName(command) == "serve" && !isCommandLineOnly(flag) && !slices.Contains(strings.Fields(names), flag.Name) {
					lines = append(lines, flag.Envs[0]+":")
				}
			}
		}

		slices.Sort(lines)
		docgen.Lines(t, top+"/"+file, "settings", lines...)
	}
}
