package app

import (
	"syscall"
	"testing"
)

func TestTenantsCannotFailTheDiskCheck(t *testing.T) {
	for name, c := range map[string]struct {
		err         error
		fileBytes   int64
		disk, files error
	}{
		"working":             {nil, 1 << 30, nil, nil},
		"filled by others":    {syscall.ENOSPC, 5 << 20, syscall.ENOSPC, nil},
		"filled by tenants":   {syscall.ENOSPC, 1 << 30, nil, syscall.ENOSPC},
		"quota used up":       {syscall.EDQUOT, 1 << 30, nil, syscall.EDQUOT},
		"read-only":           {syscall.EROFS, 1 << 30, syscall.EROFS, nil},
		"no file descriptors": {syscall.EMFILE, 0, nil, nil},
	} {
		if disk, files := blameWrite(c.err, c.fileBytes); disk != c.disk || files != c.files {
			t.Errorf("%s: got %v and %v, want %v and %v", name, disk, files, c.disk, c.files)
		}
	}
}
