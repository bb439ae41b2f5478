package confine

import (
	"context"
	"errors"
)

var errNeedsLinux = errors.New("confining a program needs Linux")

// Run fails, because the program would run without restrictions.
func Run(context.Context, Command) ([]byte, error) { return nil, errNeedsLinux }

// Check reports that Run can't work.
func Check(context.Context) (hasLandlock bool, err error) { return false, errNeedsLinux }
