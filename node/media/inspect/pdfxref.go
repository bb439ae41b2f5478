package inspect

import "bytes"

// Kinds of cross-reference entries. Any other kind means that the object is deleted or can't be found.
const (
	xrefInFile   = 1
	xrefInStream = 2
)

// xrefEntry says where an object is.
type xrefEntry struct {
	kind     int64
	location int64 // an offset in the file, or the number of an object stream
}

// xrefSection lists the objects that one revision of a PDF has changed.
type xrefSection struct {
	ranges []xrefRange
	stream *pdfStream // nil for a table in plain text
}

// xrefRange is a run of entries for consecutive objects.
type xrefRange struct {
	first, count int64
	position     int64 // of the first entry: its offset in the file for a table, or its row in a stream
}

const (
	maxXrefSections = 256 // each signature or incremental save adds one
	xrefLineSize    = 20  // bytes of an entry in a table
)

// readSections follows the chain of cross-reference sections from the end of the file, and returns the newest trailer.
func (f *pdfReader) readSections() (newest pdfDict) {
	tail := make([]byte, min(f.size, 1024))
	n, _ := f.in.ReadAt(tail, f.size-int64(len(tail)))
	i := bytes.LastIndex(tail[:n], []byte("startxref"))
	if i < 0 {
		return nil
	}
	next := newPDFParser(bytes.NewReader(tail[i+len("startxref"):n]), 0).value()
	for len(f.sections) < maxXrefSections {
		offset, ok := next.(int64)
		if !ok {
			break
		}
		trailer := f.readSection(offset)
		if newest == nil {
			newest = trailer
		}
		// Word adds a stream for newer readers to its table. Without that stream, older sections could yield outdated objects.
		if offset, ok := trailer["XRefStm"].(int64); ok && f.readSection(offset) == nil {
			break
		}
		next = trailer["Prev"]
	}
	return newest
}

// readSection adds the section at an offset, and returns its trailer.
func (f *pdfReader) readSection(offset int64) pdfDict {
	p := f.parserAt(offset)
	if p.token() == pdfToken("xref") {
		return f.readXrefTable(p)
	}
	if !p.skipObjectHeader() {
		return nil
	}
	return f.readXrefStream(p)
}

// readXrefTable skips the entries themselves, whose fixed size lets lookUp find the few that it needs.
func (f *pdfReader) readXrefTable(p *pdfParser) pdfDict {
	var section xrefSection
	for p.skipSpace(); !p.accept("trailer"); p.skipSpace() {
		first, count, ok := p.integerPair()
		if !ok {
			return nil
		}
		p.skipSpace()
		section.ranges = append(section.ranges, xrefRange{first, count, p.offset})
		p = f.parserAt(p.offset + count*xrefLineSize)
	}
	f.sections = append(f.sections, section)
	trailer, _ := p.value().(pdfDict)
	return trailer
}

func (f *pdfReader) readXrefStream(p *pdfParser) pdfDict {
	stream := readPDFStream(p)
	if stream == nil || stream.dict["Type"] != pdfName("XRef") {
		return nil
	}
	index, ok := stream.dict["Index"].([]any)
	if !ok {
		index = []any{int64(0), stream.dict["Size"]}
	}
	section := xrefSection{stream: stream}
	for row := int64(0); len(index) >= 2; index = index[2:] {
		first, hasFirst := index[0].(int64)
		count, hasCount := index[1].(int64)
		if !hasFirst || !hasCount {
			return nil
		}
		section.ranges = append(section.ranges, xrefRange{first, count, row})
		row += count
	}
	f.sections = append(f.sections, section)
	return stream.dict
}

// lookUp returns the newest entry for an object.
func (f *pdfReader) lookUp(number int64) xrefEntry {
	for _, section := range f.sections {
		for _, r := range section.ranges {
			switch i := number - r.first; {
			case i < 0 || i >= r.count:
			case section.stream == nil:
				return f.tableEntry(r.position + i*xrefLineSize)
			default:
				return f.streamEntry(section.stream, r.position+i)
			}
		}
	}
	return xrefEntry{}
}

func (f *pdfReader) tableEntry(offset int64) xrefEntry {
	p := f.parserAt(offset)
	if location, _, ok := p.integerPair(); ok && p.token() == pdfToken("n") {
		return xrefEntry{xrefInFile, location}
	}
	return xrefEntry{}
}

// streamEntry decodes a row of three big-endian fields: the kind, the location, and one that isn't needed.
func (f *pdfReader) streamEntry(stream *pdfStream, row int64) xrefEntry {
	var widths [3]int64
	declared, _ := stream.dict["W"].([]any)
	for i := range min(len(declared), len(widths)) {
		widths[i], _ = declared[i].(int64)
	}
	data, size := f.decode(stream), widths[0]+widths[1]+widths[2]
	if size == 0 || row >= int64(len(data))/size {
		return xrefEntry{}
	}
	fields := data[row*size:]
	entry := xrefEntry{bigEndian(fields[:widths[0]]), bigEndian(fields[widths[0]:][:widths[1]])}
	if widths[0] == 0 {
		entry.kind = xrefInFile
	}
	return entry
}

func bigEndian(b []byte) (n int64) {
	for _, c := range b {
		n = n<<8 | int64(c)
	}
	return n
}
