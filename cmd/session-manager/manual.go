package main

import (
	"fmt"

	"session-manager/router/manual"
)

// manualCmd is for an operator whose node doesn't start, and so can't serve /manual.
type manualCmd struct {
	Page string `arg:"" optional:""`
}

// Run prints a page of the manual.
func (c manualCmd) Run(s streams) error {
	text, ok := manual.Text(c.Page)
	if !ok {
		return fmt.Errorf("the manual has no page %q; 'session-manager manual' and 'session-manager manual operator' list the pages", c.Page)
	}

	_, err := s.out.Write(text)
	return err
}
