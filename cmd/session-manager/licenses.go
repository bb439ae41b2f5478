package main

import (
	_ "embed"
	"io"
)

//go:embed licenses.txt
var notices string

type licensesCmd struct{}

// Run prints the license notices of all components of this program.
func (licensesCmd) Run(s streams) error {
	_, err := io.WriteString(s.out, notices)
	return err
}
