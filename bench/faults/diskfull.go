package faults

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"session-manager/bench/testkit"
)

// fillDisk writes a file until nothing more fits, and returns its name.
func fillDisk(dir string) (string, error) {
	f, err := os.Create(filepath.Join(dir, "ballast"))
	if err != nil {
		return "", err
	}
	defer f.Close()
	for size := 1 << 20; size > 0; size /= 2 {
		for err = nil; err == nil; {
			_, err = f.Write(make([]byte, size))
		}
		if !errors.Is(err, syscall.ENOSPC) {
			return "", err
		}
	}
	return f.Name(), nil
}

// diskFull leaves the store no space for a while. A node that could not carry out any send must say so
// where a load balancer looks, and nobody logs in again and again meanwhile.
func diskFull(ctx context.Context, w *world, r *Result) error {
	l := w.startUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, w.o.WarmUp); err != nil {
		return err
	}
	begun := time.Now()
	ballast, err := fillDisk(w.disk)
	if err != nil {
		return err
	}
	if err := testkit.Sleep(ctx, w.o.For); err != nil {
		return err
	}
	said := 0
	for _, n := range w.Nodes() {
		status, body, err := get(ctx, n.URL()+"/readyz", firstCliente)
		w.o.say("%s: /readyz %d %s %v", n.Name(), status, body, err)
		if status == 503 {
			said++
		}
	}
	if err := os.Remove(ballast); err != nil {
		return err
	}
	returned := time.Now()
	r.tell("no space for", returned.Sub(begun).Seconds(), "s")
	r.atMost("nodes that called themselves ready", float64(len(w.Nodes())-said), "", 0)
	r.tell("logins meanwhile", float64(len(w.watch.Logins(begun, returned))), "")
	if w.Store.Server != nil && !w.Store.Server.Running() { // it ends where it cannot write its journal
		if err := w.Store.Server.Run(ctx); err != nil {
			return err
		}
		w.o.say("Postgres had ended, and runs again")
	}
	back, err := w.everybodySends(ctx)
	if err != nil {
		return err
	}
	r.spread("sent again after its return", back, 0, 0, 5*time.Second)
	lastFailure(r, l, returned, 5*time.Second)
	return w.finish(ctx, r, l, -1, -1, 0)
}
