package app

import (
	"math"

	"github.com/prometheus/client_golang/prometheus"
)

// registerMetrics registers the gauges that are available from startup on: readiness and free disk space.
func (b *backend) registerMetrics(r prometheus.Registerer, data, media string) {
	r.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "session_manager_ready", Help: "1 if /readyz returns 200, otherwise 0.",
	}, func() float64 {
		if b.Ready() == nil {
			return 1
		}
		return 0
	}))
	for directory, path := range map[string]string{"data": data, "media": media} {
		r.MustRegister(prometheus.NewGaugeFunc(prometheus.GaugeOpts{
			Name:        "session_manager_disk_free_bytes",
			Help:        "Free disk space for the data directory (--data) or the media directory (--media-dir).",
			ConstLabels: prometheus.Labels{"directory": directory},
		}, func() float64 {
			free, err := freeBytes(path)
			if err != nil {
				return math.NaN()
			}
			return float64(free)
		}))
	}
}
