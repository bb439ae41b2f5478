// Package report holds benchmark results and renders them as JSON, Markdown and SVG. A [Report] has a [Scenario] for
// each benchmark, which has plots and figures. A [Figure] has a value per round and an optional [Threshold], which the
// rendered output calls a target.
package report

import (
	"fmt"
	"time"
)

// Report is the result of one benchmark run.
type Report struct {
	Started   time.Time         `json:"begun"`
	Took      float64           `json:"took_s"`
	Quick     bool              `json:"quick"` // sizes were reduced, so the figures are only indicative
	Seed      uint64            `json:"seed"`
	Machine   Machine           `json:"machine"`
	Versions  map[string]string `json:"versions"` // of the product, Go and the software compared with
	Scenarios []*Scenario       `json:"scenarios"`
	Others    []Other           `json:"others,omitempty"` // runs whose medians are shown for comparison
}

// Keys of Report.Versions that identify builds of the product. All other keys name third-party software.
const (
	ProductVersion = "session-manager"
	FormerVersion  = "the other release"
)

// Other identifies a run at another time or on another machine. Its medians are in Figure.Others.
type Other struct {
	Started time.Time `json:"begun"`
	CPU     string    `json:"cpu"`
	Product string    `json:"product"` // the product's version
}

// Machine describes the machine of a run.
type Machine struct {
	CPU    string  `json:"cpu"`
	Cores  int     `json:"cores"`
	Memory int64   `json:"memory_bytes"`
	OS     string  `json:"os"`
	Kernel string  `json:"kernel"`
	Call   float64 `json:"system_call_ns,omitempty"` // cost of a trivial system call; 0 if not measured
	Touch  float64 `json:"page_touch_ns,omitempty"`  // cost of the first touch of a page; 0 if not measured
}

// Scenario holds the results of one benchmark.
type Scenario struct {
	Name    string            `json:"name"`
	About   string            `json:"about"`
	Params  map[string]string `json:"params"`
	Took    float64           `json:"took_s"`
	Stolen  *float64          `json:"stolen_s,omitempty"` // the part of Took in which the host ran other machines; nil if unknown
	Figures []Figure          `json:"figures"`
	Plots   []Plot            `json:"plots,omitempty"`
	Notes   []string          `json:"notes,omitempty"` // context needed to interpret the figures
	Err     string            `json:"error,omitempty"` // why the scenario could not be completed

	Run *SeparateRun `json:"run,omitempty"` // set by Report.Update
}

// Record adds a figure without a threshold.
func (s *Scenario) Record(name, unit string, values ...float64) { s.add(nil, name, unit, values) }

// Highlight is like Record, for a figure that the digest should show.
func (s *Scenario) Highlight(name, unit string, values ...float64) {
	s.Record(name, unit, values...)
	s.Figures[len(s.Figures)-1].Main = true
}

// AtLeast adds a figure with a lower limit.
func (s *Scenario) AtLeast(limit float64, name, unit string, values ...float64) {
	s.add(&Threshold{AtLeast: true, Value: limit}, name, unit, values)
}

// AtMost adds a figure with an upper limit.
func (s *Scenario) AtMost(limit float64, name, unit string, values ...float64) {
	s.add(&Threshold{Value: limit}, name, unit, values)
}

func (s *Scenario) add(threshold *Threshold, name, unit string, values []float64) {
	s.Figures = append(s.Figures, NewFigure(name, unit, threshold, values...))
}

// Note adds context that a reader needs to interpret the figures.
func (s *Scenario) Note(format string, args ...any) {
	s.Notes = append(s.Notes, fmt.Sprintf(format, args...))
}

// Plot is a bar or line chart.
type Plot struct {
	File   string   `json:"file"` // base name, such as "status.svg"
	Title  string   `json:"title"`
	X      string   `json:"x"` // axis label with unit
	Y      string   `json:"y"`
	Bars   bool     `json:"bars"`           // a bar chart instead of a line chart
	LogX   bool     `json:"log_x"`          // lines only
	Labels []string `json:"labels"`         // one per group of bars
	Series []Series `json:"series"`         // each gets its own color
	Line   *float64 `json:"line,omitempty"` // a threshold, drawn as a horizontal line
}

// Series is one line, or one bar in each group.
type Series struct {
	Name string    `json:"name"`
	X    []float64 `json:"x,omitempty"` // lines only
	Y    []float64 `json:"y"`
}
