package inspect

import (
	"context"
	"io"
)

// pdfPages returns the number of pages of a PDF, or 0 if it is unknown.
func pdfPages(ctx context.Context, in *io.SectionReader) int { return 0 }
