package testbed

import "session-manager/bench/measure/report"

// The two sides, as the reader of a report knows them.
const (
	ProductName = "session-manager"
	RivalName   = "bare whatsmeow"
)

// Chart is a picture of both sides: two bars for each thing that was compared.
type Chart struct{ report.Plot }

// NewChart returns an empty chart that will be written to the given file.
func NewChart(file, title, unit string) *Chart {
	return &Chart{report.Plot{File: file, Title: title, Y: unit, Bars: true, Series: []report.Series{{Name: ProductName}, {Name: RivalName}}}}
}

// Add adds two bars: the medians of the rounds.
func (c *Chart) Add(label string, product, rival []float64) {
	c.Labels = append(c.Labels, label)
	for i, values := range [][]float64{product, rival} {
		c.Series[i].Y = append(c.Series[i].Y, report.Figure{Values: values}.Median())
	}
}

// AddTo adds the picture to a scenario, where there is something on it.
func (c *Chart) AddTo(into *report.Scenario) {
	if len(c.Labels) > 0 {
		into.Plots = append(into.Plots, c.Plot)
	}
}
