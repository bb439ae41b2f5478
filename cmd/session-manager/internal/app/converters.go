package app

import (
	"context"
	"time"

	"session-manager/node/media/convert"
)

// converterTrialTimeout limits how long the converters can delay a node's start.
const converterTrialTimeout = 5 * time.Second

// usableConverters logs what this node can't convert, and returns the programs that work.
func (o *Options) usableConverters(ctx context.Context) convert.Programs {
	programs := o.Media.Converters.Check(ctx, o.Log)
	if o.WhatsAppEndpoint != "" && !o.Media.IsCustomFFmpeg {
		return programs // ffmpeg is expensive to load, and test suites start hundreds of nodes against the emulator
	}

	ctx, cancel := context.WithTimeout(ctx, converterTrialTimeout)
	defer cancel()
	return programs.Try(ctx, o.Log)
}
