package app

import (
	"context"
	"errors"
	"syscall"
	"time"

	"session-manager/node/cluster/health"
	"session-manager/node/lib/platform"
	"session-manager/node/media/spool"
)

const (
	// diskInterval is how often the node writes to its media directory.
	diskInterval = 5 * time.Second
	// minFileSpace is how many bytes tenants' files must take to explain a full disk. With less, the disk would be as good as full
	// without them.
	minFileSpace = 16 << 20
)

// monitorDisk tells the leaser whether this node can write to its media directory, until ctx is done. The write has no timeout, because a
// slow disk is no reason to move accounts.
func (a *app) monitorDisk(ctx context.Context) {
	cache := a.engine.FileCache()
	fileBytes := func() int64 { return a.spool.ReservedOnDisk() + cache.DiskUsage() }

	every(ctx, diskInterval, func() {
		start := time.Now()
		before := fileBytes() // the file that fills the disk fails too, and may be gone afterwards
		err := a.spool.Probe(platform.Preallocate)

		disk, files := blameWrite(err, max(before, fileBytes()))
		a.leaser.RecordCheck(health.Disk, start, disk)
		a.leaser.RecordCheck(health.Files, start, files)

		// A large cache would otherwise hide for a day that something else keeps filling the disk.
		if files != nil {
			cache.Clear()
		}
	})
}

// blameWrite turns the result of the node's own write into those of health.Disk and health.Files. Nothing that tenants can cause fails
// the former.
func blameWrite(err error, fileBytes int64) (disk, files error) {
	switch {
	case errors.Is(err, syscall.EMFILE), errors.Is(err, syscall.ENFILE), errors.Is(err, syscall.ENOMEM): // caused by load
		return nil, nil
	case spool.IsDiskFull(err) && fileBytes >= minFileSpace:
		return nil, err
	}
	return err, nil
}
