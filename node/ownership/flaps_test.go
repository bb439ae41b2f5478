package ownership

import (
	"testing"
	"time"
)

func TestFlaps(t *testing.T) {
	f := NewFlaps(DefaultTiming())
	minute := func(m int) time.Time { return start.Add(time.Duration(m) * time.Minute) }
	f.RecordLoss(minute(0))
	f.RecordLoss(minute(1))
	if !f.CanAcquire(minute(1)) {
		t.Error("paused after two losses")
	}
	f.RecordLoss(minute(2))
	if f.CanAcquire(minute(2)) || !f.CanAcquire(minute(3)) || !f.Until().Equal(minute(3)) {
		t.Errorf("third loss: paused until %v, want one minute", f.Until())
	}
	f.RecordLoss(minute(4))
	if f.CanAcquire(minute(5)) || !f.CanAcquire(minute(6)) {
		t.Errorf("fourth loss: paused until %v, want two minutes", f.Until())
	}
	f.EndPause()
	if !f.CanAcquire(minute(4)) {
		t.Errorf("after EndPause: paused until %v", f.Until())
	}
	f.RecordLoss(minute(5))
	if f.CanAcquire(minute(8)) || !f.CanAcquire(minute(9)) {
		t.Errorf("fifth loss: paused until %v, want four minutes", f.Until())
	}
	f.RecordLoss(minute(30))
	if !f.CanAcquire(minute(30)) {
		t.Error("losses older than the window count")
	}
}
