package reconcile

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/internal/fake"
	"session-manager/node/cluster/liveness/livenesstest"
)

func wantBehind(t *testing.T, c *Retention, table string, want time.Duration) {
	t.Helper()
	r := prometheus.NewRegistry()
	r.MustRegister(c.Metrics.behind.WithLabelValues(table))
	families, err := r.Gather()
	if err != nil {
		t.Fatal(err)
	}
	if got := families[0].GetMetric()[0].GetGauge().GetValue(); got != want.Seconds() {
		t.Errorf("the cleanup of %s is %v s behind, want %v", table, got, want)
	}
}

func wantCleaned(t *testing.T, c *Retention, table string, want float64) {
	t.Helper()
	if got := fake.CounterValue(t, c.Metrics.cleaned.WithLabelValues(table)); got != want {
		t.Errorf("%v rows of %s were deleted, want %v", got, table, want)
	}
}

func TestBacklogOfOneTableDoesNotStarveAnother(t *testing.T) {
	withRetention(t, time.Hour, func(t *testing.T, _ *livenesstest.Node, c *Retention, f *fakeStore, _ func() string) {
		f.with(func() { f.events, f.eventsTime = 1000*cleanBatch, time.Second })
		time.Sleep(cleanInterval + cleanInterval/2)
		wantCleaned(t, c, "sends", cleanLogRows)
		f.with(func() { f.sends = 7 })
		time.Sleep(cleanInterval)
		wantCleaned(t, c, "sends", cleanLogRows+7)
	})
}

func TestCleanupContinuesUntilItIsDoneAndReportsItsDelay(t *testing.T) {
	withRetention(t, 0, func(t *testing.T, _ *livenesstest.Node, c *Retention, f *fakeStore, _ func() string) {
		f.with(func() { f.events, f.eventsTime = 330*cleanBatch, time.Second-maxPause }) // 5.5 minutes of work
		time.Sleep(6*time.Minute + time.Second)
		wantBehind(t, c, "events", 4*time.Minute)
		wantBehind(t, c, "files", 0)
		time.Sleep(time.Minute)
		wantCleaned(t, c, "events", 330*cleanBatch)
		wantBehind(t, c, "events", 0)
	})
}

func TestCleanupPausesInProportionToItsWork(t *testing.T) {
	for takes, period := range map[time.Duration]time.Duration{
		5 * time.Millisecond:   15 * time.Millisecond,
		200 * time.Millisecond: 200*time.Millisecond + maxPause,
	} {
		withRetention(t, 0, func(t *testing.T, _ *livenesstest.Node, c *Retention, f *fakeStore, _ func() string) {
			f.with(func() { f.events, f.eventsTime = 1000*cleanBatch, takes })
			time.Sleep(cleanInterval + 100*period)
			wantCleaned(t, c, "events", 100*cleanBatch)
		})
	}
}

func TestFormerCleanerStopsAndReportsNoDelay(t *testing.T) {
	withRetention(t, 0, func(t *testing.T, _ *livenesstest.Node, c *Retention, f *fakeStore, _ func() string) {
		f.with(func() { f.events, f.eventsTime = 1000*cleanBatch, time.Second-maxPause })
		time.Sleep(3*time.Minute + 1500*time.Millisecond)
		wantBehind(t, c, "events", time.Minute)
		c.Placement.Place([]string{"n2"}, nil)
		time.Sleep(2 * time.Minute)
		wantCleaned(t, c, "events", 122*cleanBatch)
		wantBehind(t, c, "events", 0)
	})
}

func TestTextsAreDeletedHourly(t *testing.T) {
	withRetention(t, 0, func(t *testing.T, _ *livenesstest.Node, c *Retention, f *fakeStore, _ func() string) {
		time.Sleep(cleanInterval + time.Second)
		f.with(func() { f.texts = 1 })
		time.Sleep(textInterval - cleanInterval)
		wantCleaned(t, c, "texts", cleanBatch+1)
		time.Sleep(cleanInterval)
		wantCleaned(t, c, "texts", cleanBatch+2)
	})
}

func TestSecretsAreSweptDaily(t *testing.T) {
	withRetention(t, 0, func(t *testing.T, _ *livenesstest.Node, c *Retention, f *fakeStore, _ func() string) {
		const many = 1000 * cleanBatch
		f.with(func() { f.secrets = many })
		time.Sleep(sweepDelay - time.Second)
		wantCleaned(t, c, "message_secrets", 0)
		time.Sleep(cleanInterval)
		wantCleaned(t, c, "message_secrets", many)
		f.with(func() { f.secrets = 1 })
		time.Sleep(sweepInterval - cleanInterval)
		wantCleaned(t, c, "message_secrets", many)
		time.Sleep(cleanInterval)
		wantCleaned(t, c, "message_secrets", many+1)
	})
}
