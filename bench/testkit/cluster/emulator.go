package cluster

import (
	"context"
	"errors"

	"session-manager/bench/emulator/control"
	"session-manager/bench/testkit/process"
)

func (c *Cluster) startEmulator(ctx context.Context) error {
	place, err := c.o.place("emulator")
	if err != nil {
		return err
	}
	addr, err := c.freeAddr(place.Host)
	if err != nil {
		return err
	}
	args := []string{"--listen", addr, "--media-dir", c.dir} // the emulator is killed, so it can't remove its own files
	if c.o.FewPrekeys {
		args = append(args, "--few-prekeys")
	}
	if c.o.RefreshCodes {
		args = append(args, "--refresh-codes")
	}
	p, err := c.newProcess("emulator", place, emulatorProgram, args, func(_ context.Context, out string) (bool, error) {
		fields, ok := process.ReadyLine(out)
		if ok && (fields["listen"] == "" || fields["root_key"] == "") {
			return false, errors.New("ready line lacks listen= or root_key=")
		}
		return ok, nil
	})
	if err != nil {
		return err
	}
	if err := p.Start(ctx); err != nil {
		return err
	}
	c.EmulatorProcess, c.emulatorURL = p, "http://"+addr
	c.Emulator = control.Dial(c.emulatorURL)
	c.about, err = c.Emulator.About(ctx)
	return err
}

// EmulatorURL returns the base URL of the emulator's control API, or "" if the cluster has no emulator.
func (c *Cluster) EmulatorURL() string { return c.emulatorURL }
