package testbed

import (
	"session-manager/bench/measure/report"
	"session-manager/bench/testkit/cluster"
)

// Names of the two sides in reports.
const (
	ProductName = "session-manager"
	RivalName   = "plain whatsmeow"
)

// DatabaseName returns the name that reports use for a value of [Config.Store].
func DatabaseName(store string) string {
	switch store {
	case cluster.SQLite:
		return "SQLite"
	case cluster.Postgres:
		return "Postgres"
	}
	return store
}

// Chart is a bar chart with a pair of bars, product and rival, for each comparison.
type Chart struct{ report.Plot }

// NewChart returns an empty chart that will be written to the given file.
func NewChart(file, title, unit string) *Chart {
	return &Chart{report.Plot{File: file, Title: title, Y: unit, Bars: true, Series: []report.Series{{Name: ProductName}, {Name: RivalName}}}}
}

// Add adds a pair of bars with the medians of the rounds.
func (c *Chart) Add(label string, product, rival []float64) {
	c.Labels = append(c.Labels, label)
	for i, values := range [][]float64{product, rival} {
		c.Series[i].Y = append(c.Series[i].Y, report.Figure{Values: values}.Median())
	}
}

// AddTo adds the chart to a scenario, unless it is empty.
func (c *Chart) AddTo(into *report.Scenario) {
	if len(c.Labels) > 0 {
		into.Plots = append(into.Plots, c.Plot)
	}
}
