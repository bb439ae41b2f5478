package inspect

import (
	"bytes"
	"context"
	"io"
)

// maxPDFBytes limits the bytes that are read or decompressed to count the pages of a PDF, and with them the time and memory. It is enough
// for about 300,000 objects.
const maxPDFBytes = 2 << 20

// pdfPages returns the number of pages of a PDF, or 0 if it is unknown. It reads only the cross-reference sections and the objects that
// lead to the count, and doesn't repair or decrypt a file.
//
// The PDF libraries for Go allocate whatever a file declares or parse all of it, which a process with thousands of accounts can't afford.
func pdfPages(ctx context.Context, in *io.SectionReader) int {
	f := pdfReader{in: &limitedReaderAt{contextReaderAt{ctx, in}, maxPDFBytes}, size: in.Size()}
	trailer := f.readSections()
	catalog, _ := f.resolve(trailer["Root"]).(pdfDict)
	root, _ := f.resolve(catalog["Pages"]).(pdfDict)
	count, _ := f.resolve(root["Count"]).(int64)
	kids, _ := f.resolve(root["Kids"]).([]any)
	objects, _ := trailer["Size"].(int64)
	if f.in.left < 0 || ctx.Err() != nil { // reading may have stopped within a number
		return 0
	}
	if root["Type"] != pdfName("Pages") || len(kids) == 0 || count < int64(len(kids)) || count >= min(objects, in.Size()) {
		return 0
	}
	return int(count)
}

// pdfReader looks up the objects of a PDF. Its methods return nil for whatever is missing, malformed or over the limit.
type pdfReader struct {
	in       *limitedReaderAt
	size     int64
	sections []xrefSection // the newest first

	// The catalog and the root of the page tree are usually in the same object stream.
	lastStream       *pdfStream
	lastStreamNumber int64
}

func (f *pdfReader) parserAt(offset int64) *pdfParser {
	if offset < 0 || offset > f.size {
		offset = f.size
	}
	return newPDFParser(io.NewSectionReader(f.in, offset, f.size-offset), offset)
}

// resolve returns the object to which a reference points. It returns other values unchanged.
func (f *pdfReader) resolve(value any) any {
	number, ok := value.(pdfRef)
	if !ok {
		return value
	}
	switch entry := f.lookUp(int64(number)); entry.kind {
	case xrefInFile:
		return f.objectAt(entry.location, int64(number)).value()
	case xrefInStream:
		return f.objectInStream(entry.location, int64(number))
	}
	return nil
}

// objectAt returns a parser for the object at an offset. The parser is empty if another object is there.
func (f *pdfReader) objectAt(offset, number int64) *pdfParser {
	if p := f.parserAt(offset); p.value() == number && p.skipObjectHeader() {
		return p
	}
	return f.parserAt(f.size)
}

// objectInStream returns an object from an object stream, which begins with the number and the offset of each of its objects.
func (f *pdfReader) objectInStream(stream, number int64) any {
	if f.lastStream == nil || f.lastStreamNumber != stream {
		entry := f.lookUp(stream)
		if entry.kind != xrefInFile {
			return nil
		}
		f.lastStream, f.lastStreamNumber = readPDFStream(f.objectAt(entry.location, stream)), stream
	}
	data := f.decode(f.lastStream)
	if data == nil {
		return nil
	}
	first, _ := f.lastStream.dict["First"].(int64)
	index := newPDFParser(bytes.NewReader(data[:min(first, int64(len(data)))]), 0)
	for {
		n, offset, ok := index.integerPair()
		if !ok || first+offset > int64(len(data)) {
			return nil
		}
		if n == number {
			return newPDFParser(bytes.NewReader(data[first+offset:]), 0).value()
		}
	}
}
