package app

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

const (
	// backupStatusFile is in the data directory. The backup container (deploy/litestream) replaces it at least once a minute.
	backupStatusFile = "backup-status.json"
	// maxBackupAge allows for two late checks.
	maxBackupAge = 3 * time.Minute
)

// backupInfo describes the continuous backup in /cluster.
type backupInfo struct {
	GoodAt      time.Time `json:"good_at,omitzero"`       // when the bucket last had the recent changes
	VerifiedAt  time.Time `json:"verified_at,omitzero"`   // when a trial restore last succeeded
	NotVerified string    `json:"not_verified,omitempty"` // why the last trial restore was skipped
}

// readBackupStatus returns what the backup container has reported, and what is wrong with the backup. Both are nil if there is no
// such container.
func readBackupStatus(dataDir string, now time.Time) (info *backupInfo, problem error) {
	text, err := os.ReadFile(filepath.Join(dataDir, backupStatusFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}

	var status struct {
		CheckedAt   int64  `json:"checked_at"`
		GoodAt      int64  `json:"good_at"`
		VerifiedAt  int64  `json:"verified_at"`
		Problem     string `json:"problem"`
		NotVerified string `json:"not_verified"`
	}
	if err == nil {
		err = json.Unmarshal(text, &status)
	}
	if err != nil {
		return &backupInfo{}, fmt.Errorf("%s is unreadable: %w", backupStatusFile, err)
	}

	info = &backupInfo{GoodAt: fromUnix(status.GoodAt), VerifiedAt: fromUnix(status.VerifiedAt), NotVerified: status.NotVerified}
	switch checkedAt := fromUnix(status.CheckedAt); {
	case status.Problem != "":
		problem = errors.New(status.Problem)
	case !checkedAt.IsZero() && now.Sub(checkedAt) > maxBackupAge:
		problem = fmt.Errorf("the backup container hasn't reported since %s; check that it is running", checkedAt.Format(time.RFC3339))
	case info.GoodAt.IsZero():
		problem = errors.New("the first backup hasn't finished yet")
	case now.Sub(info.GoodAt) > maxBackupAge:
		problem = fmt.Errorf("the last good backup is from %s", info.GoodAt.Format(time.RFC3339))
	}
	return info, problem
}

// fromUnix converts Unix seconds, where 0 means never.
func fromUnix(seconds int64) time.Time {
	if seconds == 0 {
		return time.Time{}
	}
	return time.Unix(seconds, 0).UTC()
}

func registerBackupMetrics(r prometheus.Registerer, dataDir string) {
	r.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "session_manager_backup_last_good_timestamp_seconds",
		Help: "When the backup container last found the recent changes in its bucket, or 0 if it never has.",
	}, func() float64 {
		if info, _ := readBackupStatus(dataDir, time.Now()); info != nil && !info.GoodAt.IsZero() {
			return float64(info.GoodAt.Unix())
		}
		return 0
	}))

	r.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "session_manager_backup_failing",
		Help: "1 if the backup container's last check failed or its backup is older than 3 minutes. 0 otherwise, and without that container.",
	}, func() float64 {
		if _, problem := readBackupStatus(dataDir, time.Now()); problem != nil {
			return 1
		}
		return 0
	}))
}
