package inspect

import (
	"compress/zlib"
	"io"
	"slices"
)

// pdfStream is a stream of objects or cross-references.
type pdfStream struct {
	dict   pdfDict
	offset int64  // of the encoded data
	data   []byte // nil until it is decoded
}

// readPDFStream reads the dictionary of a stream, and leaves the data for decode.
func readPDFStream(p *pdfParser) *pdfStream {
	dict, ok := p.value().(pdfDict)
	if !ok || p.token() != pdfToken("stream") {
		return nil
	}
	p.accept("\r")
	p.accept("\n")
	return &pdfStream{dict: dict, offset: p.offset}
}

// decode returns the data of a stream that is uncompressed or uses Flate, which is what all writers choose for these streams.
func (f *pdfReader) decode(s *pdfStream) []byte {
	if s == nil {
		return nil
	}
	if s.data != nil {
		return s.data
	}
	var r io.Reader = f.parserAt(s.offset).r
	switch onlyItem(s.dict["Filter"]) {
	case nil:
		length, _ := s.dict["Length"].(int64)
		r = io.LimitReader(r, length)
	case pdfName("FlateDecode"):
		var err error
		if r, err = zlib.NewReader(r); err != nil {
			return nil
		}
	default:
		return nil
	}
	data, err := io.ReadAll(io.LimitReader(r, int64(f.in.left)))
	if f.in.left -= len(data); err != nil || f.in.left <= 0 {
		return nil
	}
	parameters, _ := onlyItem(s.dict["DecodeParms"]).(pdfDict)
	if predictor, _ := parameters["Predictor"].(int64); predictor > 1 {
		columns, _ := parameters["Columns"].(int64)
		if predictor < 10 || columns == 0 || columns >= int64(len(data)) {
			return nil
		}
		data = undoPrediction(data, int(columns))
	}
	s.data = data
	return data
}

// onlyItem unwraps an array of one item.
func onlyItem(value any) any {
	if items, ok := value.([]any); ok && len(items) == 1 {
		return items[0]
	}
	return value
}

// undoPrediction reverses the PNG filters None and Up. Each row begins with a byte that names its filter.
func undoPrediction(data []byte, columns int) []byte {
	const none, up = 0, 2
	rows, above := make([]byte, 0, len(data)), make([]byte, columns)
	for row := range slices.Chunk(data, 1+columns) {
		filter, row := row[0], row[1:]
		if filter != none && filter != up {
			return nil
		}
		if filter == up {
			for i := range row {
				row[i] += above[i]
			}
		}
		rows, above = append(rows, row...), row
	}
	return rows
}
