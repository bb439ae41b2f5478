// Command licenses writes the license notices of all dependencies of the node and the emulator to
// cmd/session-manager/licenses.txt, which "session-manager licenses" prints. With --check, it only verifies that the
// file is up to date. It fails if a dependency's license has not been reviewed.
package main

import (
	"fmt"
	"os"
)

const file = "cmd/session-manager/licenses.txt"

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "licenses:", err)
		os.Exit(1)
	}
}

func run(args []string) error {
	deps, err := collect("./cmd/session-manager", "./cmd/whatsapp-emulator")
	if err != nil {
		return err
	}
	if err := checkLicenses(deps); err != nil {
		return err
	}
	text := render(deps)
	if len(args) != 1 || args[0] != "--check" {
		return os.WriteFile(file, []byte(text), 0o644)
	}
	current, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if string(current) != text {
		return fmt.Errorf("%s is out of date: run make licenses and commit the result", file)
	}
	return nil
}
