package growth

import (
	"testing"

	"session-manager/bench/measure/report"
)

// Values from several rounds are merged into one figure, and irrelevant figures are dropped.
func TestFiguresOfSeveralRounds(t *testing.T) {
	threshold := &report.Threshold{Value: 2}
	var figures []report.Figure
	for _, f := range []report.Figure{
		report.NewFigure("downtime p99", "ms", threshold, 1), report.NewFigure("downtime p99", "ms", threshold, 3),
		report.NewFigure("downtime max", "", nil, 0), report.NewFigure("lost messages", "", nil, 0), report.NewFigure("sends", "", nil, 7),
	} {
		figures = add(figures, "join", f)
	}
	if len(figures) != 3 || figures[0].Name != "join: downtime p99" || len(figures[0].Values) != 2 ||
		figures[0].Threshold.Value != 2 || figures[0].Unit != "ms" {
		t.Errorf("%+v", figures)
	}
}
