// Package report is what a measurement says: figures with their spread and their bars, and the
// plots that show them, written as JSON for machines, Markdown and SVG for people.
package report

import (
	"fmt"
	"time"
)

// Report is one run of the harness.
type Report struct {
	Begun     time.Time         `json:"begun"`
	Took      float64           `json:"took_s"`
	Quick     bool              `json:"quick"` // sizes were cut down: figures are for orientation
	Seed      uint64            `json:"seed"`
	Machine   Machine           `json:"machine"`
	Versions  map[string]string `json:"versions"` // of the product, Go and everything compared with
	Scenarios []*Scenario       `json:"scenarios"`
	Others    []Other           `json:"others,omitempty"` // runs whose medians stand beside this one's
}

// Other is another run, at another time or on another machine. Its medians are with the figures.
type Other struct {
	Begun   time.Time `json:"begun"`
	CPU     string    `json:"cpu"`
	Product string    `json:"product"` // its version
}

// Machine is where it ran.
type Machine struct {
	CPU    string  `json:"cpu"`
	Cores  int     `json:"cores"`
	Memory int64   `json:"memory_bytes"`
	OS     string  `json:"os"`
	Kernel string  `json:"kernel"`
	Call   float64 `json:"system_call_ns,omitempty"` // of one that does nothing; 0: not measured
	Touch  float64 `json:"page_touch_ns,omitempty"`  // of a page, for the first time; 0: not measured
}

// Scenario is what one scenario measured.
type Scenario struct {
	Name    string            `json:"name"`
	About   string            `json:"about"`
	Params  map[string]string `json:"params"`
	Took    float64           `json:"took_s"`
	Figures []Figure          `json:"figures"`
	Plots   []Plot            `json:"plots,omitempty"`
	Notes   []string          `json:"notes,omitempty"` // what a reader must know to read the figures
	Err     string            `json:"error,omitempty"` // it could not be carried out
}

// Tell adds a figure without a bar.
func (s *Scenario) Tell(name, unit string, values ...float64) { s.add(nil, name, unit, values) }

// AtLeast adds a figure that must not be less than bar.
func (s *Scenario) AtLeast(bar float64, name, unit string, values ...float64) {
	s.add(&Threshold{AtLeast: true, Value: bar}, name, unit, values)
}

// AtMost adds a figure that must not be more than bar.
func (s *Scenario) AtMost(bar float64, name, unit string, values ...float64) {
	s.add(&Threshold{Value: bar}, name, unit, values)
}

func (s *Scenario) add(threshold *Threshold, name, unit string, values []float64) {
	s.Figures = append(s.Figures, NewFigure(name, unit, threshold, values...))
}

// Note adds what a reader must know to read the figures.
func (s *Scenario) Note(format string, args ...any) {
	s.Notes = append(s.Notes, fmt.Sprintf(format, args...))
}

// Plot is a picture of figures.
type Plot struct {
	File   string   `json:"file"` // its name, without directory: "status.svg"
	Title  string   `json:"title"`
	X      string   `json:"x"` // label with unit
	Y      string   `json:"y"`
	Bars   bool     `json:"bars"`           // one bar a series and label; else lines
	LogX   bool     `json:"log_x"`          // lines only
	Labels []string `json:"labels"`         // of the bars' groups
	Series []Series `json:"series"`         // one colour each
	Line   *float64 `json:"line,omitempty"` // a bar to be kept, drawn across
}

// Series is one line, or one bar in each group.
type Series struct {
	Name string    `json:"name"`
	X    []float64 `json:"x,omitempty"` // lines only
	Y    []float64 `json:"y"`
}
